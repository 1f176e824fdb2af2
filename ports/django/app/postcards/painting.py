"""Paints a Julia set. The worker runs this for new cards."""

import cmath
import colorsys
import math
import random
import struct
import zlib

WIDTH, HEIGHT = 420, 280
STEPS = 60


def paint(message: str) -> bytes:
    """Returns a PNG. Each message has its own picture."""
    chance = random.Random(message)
    # Just outside the Mandelbrot set, the shapes are rich.
    edge = cmath.rect(1.06, chance.uniform(1.1, 2.7))
    c = edge / 2 - edge * edge / 4
    scale = cmath.rect(2.3 / WIDTH, chance.uniform(0, math.pi))
    xs = [x + (1 - WIDTH) / 2 for x in range(WIDTH)]
    ys = [y + (1 - HEIGHT) / 2 for y in range(HEIGHT // 2)]
    top = bytes(
        shade(complex(x, y) * scale, c) for y in ys for x in xs
    )
    # The lower half is the upper one, turned around.
    return png(top + top[::-1], palette(chance.random()))


def shade(z: complex, c: complex) -> int:
    """From 0 to 255: how long z takes to escape."""
    for step in range(STEPS):
        z = z * z + c
        if abs(z) > 16:
            smooth = step + 3 - math.log2(math.log2(abs(z)))
            return int(255 * smooth / (STEPS + 1))
    return 255


def palette(hue: float) -> bytes:
    """256 colors, from dark through bright to dark."""
    colors = []
    for index in range(256):
        t = index / 255
        light = 0.04 + 0.74 * math.sin(math.pi * t**0.8) ** 1.5
        colors += colorsys.hls_to_rgb(hue + 0.4 * t, light, 0.8)
    return bytes(int(255 * part) for part in colors)


def png(pixels: bytes, colors: bytes) -> bytes:
    """Encodes one byte for each pixel, with a palette."""
    starts = range(0, len(pixels), WIDTH)
    rows = b"".join(b"\0" + pixels[at:at + WIDTH] for at in starts)
    chunks = [
        b"IHDR" + struct.pack(">IIBBxxx", WIDTH, HEIGHT, 8, 3),
        b"PLTE" + colors,
        b"IDAT" + zlib.compress(rows),
        b"IEND",
    ]
    return b"\x89PNG\r\n\x1a\n" + b"".join(
        (len(it) - 4).to_bytes(4) + it + zlib.crc32(it).to_bytes(4)
        for it in chunks
    )
