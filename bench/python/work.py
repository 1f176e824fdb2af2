"""Work that needs only the CPU. Each line of output has a kind of work, its result and its milliseconds."""

import json
import re
import time


def calls():
    def fibonacci(n):
        return n if n < 2 else fibonacci(n - 1) + fibonacci(n - 2)

    return fibonacci(30)


def arithmetic():
    total, x = 0, 0.5
    for i in range(1_000_000):
        total = (total * 31 + i) % 1_000_003
        x = 3.7 * x * (1 - x)
    return total + int(x * 1000)


class Point:
    def __init__(self, x, y):
        self.x, self.y = x, y

    def __add__(self, other):
        return Point(self.x + other.y, self.y + 1)


def objects():
    point, counts = Point(0, 0), {}
    for i in range(250_000):
        point += Point(i, i % 7)
        key = f"key{point.x % 5000}"
        counts[key] = counts.get(key, 0) + 1
    return sum(n * i for i, (_, n) in enumerate(sorted(counts.items(), key=lambda item: item[::-1])))


def text():
    rows = [{"id": i, "name": f"user {i}", "tags": ["a", "b"], "score": i / 8} for i in range(5000)]
    total = 0
    for _ in range(8):
        encoded = json.dumps(rows)
        total += len(json.loads(encoded)) + len(re.findall(r'"name": "(\w+) (\d+)"', encoded))
    return total


for work in calls, arithmetic, objects, text:
    start = time.perf_counter()
    result = work()
    print(work.__name__, result, (time.perf_counter() - start) * 1000)
