/* The alternating bit protocol for three items, on FIFO links that lose or repeat up to three messages.
   With MISTAKE 1 the links reorder, and with MISTAKE 2 the sender never resends. */

#define ITEMS 3
#define ROOM 3

chan items = [ROOM] of { bit, byte };
chan acknowledgements = [ROOM] of { bit };
byte next, received, faults;
bool is_in_order = true;

/* A full link loses the message. */
inline acknowledge(tag) {
    if
    :: nfull(acknowledgements) -> acknowledgements ! tag
    :: len(acknowledgements) < ROOM - 1 && faults < 3 -> faults++; acknowledgements ! tag; acknowledgements ! tag
    :: faults < 3 -> faults++
    :: full(acknowledgements)
    fi
}

#define current (next % 2), next

inline send_item() {
    if
    :: nfull(items) -> items ! current
    :: len(items) < ROOM - 1 && faults < 3 -> faults++; items ! current; items ! current
    :: faults < 3 -> faults++
    :: full(items)
    fi
}

active proctype sender() {
    bit tag;
    atomic { send_item() }
end:
    do
    :: atomic {
        acknowledgements ? tag;
        if
        :: next < ITEMS && tag == next % 2 ->
            next++;
            if
            :: next < ITEMS -> send_item()
            :: else
            fi
        :: else
        fi
    }
    od
}

active proctype timer() {
end:
    do
    :: atomic { MISTAKE != 2 && next < ITEMS && len(items) < ROOM -> send_item() }
    od
}

active proctype receiver() {
    bit tag;
    byte item;
end:
    do
    :: atomic {
        if
        :: items ? tag, item
#if MISTAKE == 1
        :: items ?? 0, item -> tag = 0
        :: items ?? 1, item -> tag = 1
#endif
        fi;
        if
        :: tag == received % 2 -> is_in_order = is_in_order && item == received; received++
        :: else
        fi;
        acknowledge(tag)
    }
    od
}

ltl safety { [] is_in_order }
ltl liveness { <> (received == ITEMS) }
