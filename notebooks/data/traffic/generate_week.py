"""Prints five days of invented traffic to an online shop, as CSV. Nothing in it was measured.

python3 generate_week.py > generated-week.csv
"""

import math
import random
from collections.abc import Sequence
from itertools import pairwise

DAYS = ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday"]
STEP = 15  # minutes

# The load of an ordinary day, as pairs of an hour and the requests a second. Straight lines join these points.
DAILY_PATTERN = [(0, 27), (3, 18), (7, 20), (9, 54), (10, 62), (13, 70), (17, 66), (19, 32), (22, 34), (24, 27)]
DAILY_GROWTH = 0.08

# The requests a second that come on top of the pattern. Tuesday's customers come early, and Thursday has the launch.
EVENTS: dict[str, list[tuple[float, int]]] = {
    "Tuesday": [(6, 0), (7, 18), (8, 20), (9, 0)],
    "Thursday": [(6.5, 0), (8, 45), (10, 135), (11, 70), (13, 20), (16, 0)],
}

# The noise multiplies the load. One part is new in each step, and the other part fades over a few hours.
QUICK_NOISE = 0.10
SLOW_NOISE = 0.06
PERSISTENCE = 0.9


def between_points(points: Sequence[tuple[float, int]], hour: float) -> float:
    """The height of the line through the points, or zero before the first point and after the last."""
    for (begin, first), (end, last) in pairwise(points):
        if begin <= hour < end:
            return first + (last - first) * (hour - begin) / (end - begin)
    return 0


def main() -> None:
    chance = random.Random(1917)
    drift = 0.0
    print("day,time,requests")
    for number, day in enumerate(DAYS):
        for minute in range(0, 24 * 60, STEP):
            hour = minute / 60
            growth = (1 + DAILY_GROWTH) ** (number + hour / 24)
            load = growth * between_points(DAILY_PATTERN, hour) + between_points(EVENTS.get(day, []), hour)

            drift = PERSISTENCE * drift + math.sqrt(1 - PERSISTENCE**2) * chance.gauss(0, SLOW_NOISE)
            load *= math.exp(drift + chance.gauss(0, QUICK_NOISE))
            print(f"{day},{minute // 60:02}:{minute % 60:02},{round(load * 60 * STEP)}")


if __name__ == "__main__":
    main()
