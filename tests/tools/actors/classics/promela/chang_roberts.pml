/* Chang and Roberts' election among three nodes, on reliable links that may reorder.
   MISTAKE 1 forwards every number, and MISTAKE 2 none. */

#define NODES 3

chan inbox[NODES] = [NODES] of { byte };
byte leaders;

active [NODES] proctype candidate() {
    byte number;
    inbox[(_pid + 1) % NODES] ! _pid;
end:
    do
    :: atomic {
        if
        :: inbox[_pid] ?? 0 -> number = 0
        :: inbox[_pid] ?? 1 -> number = 1
        :: inbox[_pid] ?? 2 -> number = 2
        fi;
        if
        :: number == _pid -> leaders++
        :: number != _pid && (MISTAKE == 1 || MISTAKE == 0 && number > _pid) ->
            inbox[(_pid + 1) % NODES] ! number
        :: else
        fi
    }
    od
}

ltl safety { [] (leaders <= 1) }
ltl liveness { <> (leaders > 0) }
