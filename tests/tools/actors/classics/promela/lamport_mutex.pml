/* Lamport's mutual exclusion between two nodes, each of which enters once. Links are reliable, and FIFO unless MISTAKE is 1. */

mtype = { Ask, Acknowledge, Release };

chan inbox[2] = [3] of { mtype, byte };
bool inside[2], done[2];

#define peer (1 - _pid)
#define is_first (theirs == 0 || own < theirs || own == theirs && _pid == 0)
#if MISTAKE == 1
#define receive(kind) inbox[_pid] ?? kind, value
#else
#define receive(kind) inbox[_pid] ? kind, value
#endif

active [2] proctype process() {
    /* The stamps in the queue are 0 for a node that is not in it. */
    byte clock, own, theirs, value;
    bool is_acknowledged;
end:
    do
    :: atomic {
        if
        :: own == 0 && !done[_pid] -> clock++; own = clock; inbox[peer] ! Ask, own
        :: receive(Ask) ->
            theirs = value;
            clock = (value > clock -> value : clock);
            inbox[peer] ! Acknowledge, 0
        :: receive(Acknowledge) -> is_acknowledged = true
        :: receive(Release) -> theirs = 0
        :: inside[_pid] -> own = 0; done[_pid] = true; inbox[peer] ! Release, 0
        fi;
        inside[_pid] = (own > 0 && is_acknowledged && (inside[_pid] || is_first))
    }
    od
}

ltl safety { [] !(inside[0] && inside[1]) }
ltl liveness { <> (done[0] && done[1]) }
