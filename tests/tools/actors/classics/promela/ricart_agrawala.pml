/* Ricart and Agrawala's mutual exclusion among three nodes, each of which enters once. Links are reliable and may reorder.
   On equal stamps both nodes defer with MISTAKE 1, and both permit with MISTAKE 2. */

#define NODES 3

/* The stamp of the request in flight from one node to another, or 0, and the permits in flight to each node. */
byte asks[NODES * NODES], sent[NODES];
byte stamp[NODES];
bool inside[NODES];

#define link(from, to) ((from) * NODES + (to))
#define other(distance) ((_pid + distance) % NODES)

inline ask(from) {
    theirs = asks[link(from, _pid)];
    asks[link(from, _pid)] = 0;
    clock = (theirs > clock -> theirs : clock);
    if
    :: stamp[_pid] > 0 && (stamp[_pid] < theirs
            || stamp[_pid] == theirs && (MISTAKE == 1 || MISTAKE == 0 && _pid < from)) ->
        deferred[from] = 1
    :: else -> sent[from]++
    fi;
    theirs = 0
}

active [NODES] proctype process() {
    byte clock, theirs, permits, deferred[NODES];
    bool has_asked;
end:
    do
    :: d_step {
        !has_asked -> has_asked = true;
        clock++;
        stamp[_pid] = clock;
        asks[link(_pid, other(1))] = clock;
        asks[link(_pid, other(2))] = clock
    }
    :: d_step { asks[link(other(1), _pid)] > 0 -> ask(other(1)) }
    :: d_step { asks[link(other(2), _pid)] > 0 -> ask(other(2)) }
    :: d_step { sent[_pid] > 0 -> sent[_pid]--; permits++; inside[_pid] = (permits == NODES - 1) }
    :: d_step {
        inside[_pid] -> inside[_pid] = false;
        stamp[_pid] = 0;
        sent[other(1)] = sent[other(1)] + deferred[other(1)];
        sent[other(2)] = sent[other(2)] + deferred[other(2)]
    }
    od
}

#define served(node) [] ((stamp[node] > 0) -> <> inside[node])

ltl safety { [] (inside[0] + inside[1] + inside[2] <= 1) }
ltl liveness { served(0) && served(1) && served(2) }
