"""A process whose memory the kernel holds while the storage of a file hangs.

usage: heldmemory.py FILE FOLDER.hang. Once that flag of hangfs exists, one thread reads a page of FILE as other processes read this one's memory, and the other one
waits to change that memory. Whoever comes then waits as well.

On Linux 7.3 the reader holds the page alone. So the change maps FILE once more, which waits for that page, and takes its place from the far end of the stack, where the command line is.
"""
import ctypes
import mmap
import os
import sys
import threading

MAP_FIXED = 0x10
map_at = ctypes.CDLL(None).mmap
map_at.argtypes = [ctypes.c_size_t, ctypes.c_size_t, ctypes.c_int, ctypes.c_int, ctypes.c_int, ctypes.c_long]


def address_of(name):
    with open("/proc/self/maps") as maps:
        return next(int(line.split("-")[0], 16) for line in maps if name in line)


file = os.open(sys.argv[1], os.O_RDWR)
page = mmap.mmap(file, 4096, access=mmap.ACCESS_COPY)
address, stack = address_of(sys.argv[1]), address_of("[stack]")
memory = os.open("/proc/self/mem", os.O_RDONLY)
while not os.path.exists(sys.argv[2]):
    pass
threading.Thread(target=os.pread, args=(memory, 1, address), daemon=True).start()
while not os.path.exists(sys.argv[2].removesuffix(".hang") + ".held"):
    pass
while True:
    map_at(stack, 4096, mmap.PROT_READ | mmap.PROT_WRITE, mmap.MAP_PRIVATE | MAP_FIXED, file, 0)
