"""`probes.py NAME [ARGUMENT]` prints what a program finds of its machine. Some probes run again after a fault."""

import ctypes
import errno
import fcntl
import mmap
import os
import select
import signal
import socket
import struct
import sys
import threading
import time

libc = ctypes.CDLL(None, use_errno=True)
BLOCK = 4096
FAR = 1 << 20


def outcome(call, *arguments):
    try:
        result = call(*arguments)
    except OSError as error:
        return errno.errorcode.get(error.errno, str(error))
    return "done" if result is None else result


def read(path):
    with open(path) as file:
        return file.read()


def listening(address, *options, family=socket.AF_INET, backlog=8):
    server = socket.socket(family)
    for option in options:
        server.setsockopt(socket.SOL_SOCKET, option, 1)
    server.bind(address)
    server.listen(backlog)
    return server


def leftovers():
    """Leaves what a process can leave, and first prints what the last one has left."""
    names = [b"key-\xfe", b"key-\xff", b"pipe", b"admin.sock", b"/dev/shm/segment"]
    for name in names:
        print(name, outcome(lambda name=name: (lambda s: (s.st_ino, s.st_mode, s.st_mtime_ns))(os.stat(name))))
    print("segment", libc.shmget(7, 0, 0) >= 0)
    print("pid", os.getpid())
    print("boot", read("/proc/sys/kernel/random/boot_id").strip())
    print("up", int(time.monotonic()))
    admin = socket.socket(socket.AF_UNIX)
    print("socket file", outcome(admin.bind, "admin.sock"))
    server = outcome(listening, ("127.0.0.1", 7000))
    print("port", server if isinstance(server, str) else "done")
    if not isinstance(server, str):
        leftovers.kept = socket.create_connection(("127.0.0.1", 7000)), server.accept()
    for name in names:
        if not os.path.exists(name):
            os.mkfifo(name) if name == b"pipe" else os.close(os.open(name, os.O_CREAT))
    if not os.path.exists("once"):
        os.utime(names[0], ns=(1, 1_234_567_891))
        os.mkdir("once")
    libc.shmget(7, 100, 0o1600)
    os.sync()


def syncs(way):
    """Overwrites two blocks far apart, and syncs only the second."""
    if os.path.exists("log"):
        log = os.open("log", os.O_RDONLY)
        return print(os.pread(log, 1, 0).decode(), os.pread(log, 1, FAR).decode())
    log = os.open("log", os.O_RDWR | os.O_CREAT)
    os.write(log, b"o" * (FAR + BLOCK))
    os.sync()
    if way == "msync":
        mapped = mmap.mmap(log, FAR + BLOCK)
        mapped[0] = mapped[FAR] = ord("n")
        return mapped.flush(FAR, BLOCK)
    os.pwrite(log, b"n", 0)
    os.pwrite(os.open("log", os.O_WRONLY | os.O_DSYNC), b"n", FAR)


def direct():
    file = os.open("direct", os.O_RDWR | os.O_CREAT | os.O_DIRECT)
    print(bool(fcntl.fcntl(file, fcntl.F_GETFL) & os.O_DIRECT))
    print(outcome(os.write, file, mmap.mmap(-1, BLOCK)), outcome(os.write, file, b"x"))


def reserve(when):
    file = os.open("reserved", os.O_WRONLY | os.O_CREAT | os.O_APPEND)
    if when == "first":
        libc.fallocate(file, 1, ctypes.c_long(0), ctypes.c_long(2 * BLOCK))
    else:
        print(outcome(os.write, file, bytes(2 * BLOCK)), outcome(os.write, file, b"x"))


def full(when):
    """Tries what needs a block, and what does not."""
    file = os.open("kept", os.O_RDWR | os.O_CREAT)
    if when == "first":
        os.ftruncate(file, FAR)
        os.posix_fallocate(file, 0, BLOCK)
        return
    new = os.open("new", os.O_WRONLY | os.O_CREAT)
    print(outcome(os.ftruncate, new, 9), outcome(os.pwrite, file, b"x", 0), outcome(os.posix_fallocate, file, 0, 9))
    print(outcome(os.write, new, b"x"), outcome(os.mkdir, "folder"), outcome(os.posix_fallocate, file, 0, FAR))


def ages(when):
    """Stores through a mapping twice, 50 s apart, and writes to other files. `later` reads the mapped one."""
    if when == "later":
        print(read("mapped").replace("\0", "."))
        return
    file = os.open("mapped", os.O_RDWR | os.O_CREAT)
    os.ftruncate(file, 2)
    mapped = mmap.mmap(file, 2)
    mapped.write(b"a")
    time.sleep(50)
    mapped.write(b"b")
    for name in "ignored", "/tmp/counters":
        os.write(os.open(name, os.O_WRONLY | os.O_CREAT), b"x")


def holes(when):
    """Zeroes parts of a file, and swaps it with a folder. `later` only looks."""
    if when != "later":
        os.mkdir("b")
        file = os.open("a", os.O_RDWR | os.O_CREAT)
        os.write(file, b"abcdefgh")
        mapped = mmap.mmap(file, 8)
        os.sync()
        keep_size, punch, zero, here, exchange = 1, 2, 16, -100, 2
        for mode, offset, length in (punch | keep_size, 1, 3), (zero | keep_size, 7, 9), (zero, 6, 4):
            libc.fallocate(file, mode, ctypes.c_long(offset), ctypes.c_long(length))
        mapped[2:3] = b"c"
        libc.renameat2(here, b"a", here, b"b", exchange)
    if when == "synced":
        os.sync()
    print(*("folder" if os.path.isdir(name) else read(name).replace("\0", ".") for name in "ab"))


def sparse(when):
    """Uses four pages of a mapped file of 64 GiB, and punches two out again. `later` only looks."""
    size = 64 << 30
    file = os.open("sparse", os.O_RDWR | os.O_CREAT)
    os.ftruncate(file, size)
    mapped = mmap.mmap(file, size)
    places = 0, size // 4, size // 2, size - 1
    if when != "later":
        for at in places:
            mapped[at] = 1
        mapped.flush()
        libc.fallocate(file, 3, ctypes.c_long(1), ctypes.c_long(size - 2))
        mapped[size // 2] = 1
        os.fsync(file)
    print(*(os.pread(file, 1, at)[0] for at in places))


def takes(what):
    """Takes 4 MiB of files, or four threads."""
    file = os.open("taken", os.O_RDWR | os.O_CREAT)
    os.ftruncate(file, 4 * FAR)
    for at in range(4):
        if what == "writes":
            os.write(file, b"x" * FAR)
        elif what == "stores":
            mmap.mmap(file, FAR, offset=at * FAR).write(b"x" * FAR)
        else:
            threading.Thread(target=signal.pause).start()
    print("done")


def flushes():
    """Calls sync_file_range after the write to one file, and before the write to another."""
    early, late = (os.open(name, os.O_WRONLY | os.O_CREAT) for name in ("early", "late"))
    os.write(early, b"xx")
    for file in early, late:
        print(libc.sync_file_range(file, ctypes.c_long(0), ctypes.c_long(0), 7))
    os.write(late, b"xx")


def generation():
    """Maps the machine's generation as aws-lc does."""
    print(len(mmap.mmap(os.open("/dev/sysgenid", os.O_RDONLY), 4, prot=mmap.PROT_READ).read()))


def ring():
    """Calls io_uring_setup, which has the same number on x64 and arm64."""
    print(libc.syscall(425, 8, ctypes.create_string_buffer(120)), errno.errorcode[ctypes.get_errno()])


def corks():
    udp = socket.socket(type=socket.SOCK_DGRAM)
    print(outcome(udp.sendto, b"half", socket.MSG_MORE, ("127.0.0.1", 7001)))


def figures():
    """Prints whether the ways to learn one figure agree."""
    time.sleep(5)
    resting = time.process_time()
    while time.process_time() < resting + 0.05:
        os.stat("/")
    stat = read("/proc/self/stat").rpartition(") ")[2].split()
    status = dict(line.split(":\t") for line in read(f"/proc/{os.getpid()}/status").splitlines())
    pages = int(read("/proc/self/statm").split()[1])
    print("rested", resting < 1)
    print("fields", len(stat) + 2 >= 52, stat[0], int(stat[1]) == os.getppid())
    print("cpu", abs(int(stat[11]) / 100 - time.process_time()) < 0.1, abs(os.times().user - time.process_time()) < 0.1)
    resident_kib = pages * mmap.PAGESIZE // 1024
    print("memory", int(stat[21]) == pages, abs(int(status["VmRSS"].split()[0]) - resident_kib) < 1024)
    print("uptime", abs(float(read("/proc/uptime").split()[0]) - time.monotonic()) < 0.1)
    print("processes", str(os.getpid()) in os.listdir("/proc"), os.readlink("/proc/self") == str(os.getpid()))
    print(
        "device",
        f"{os.major(os.stat('.').st_dev)}:{os.minor(os.stat('.').st_dev)} / / " in read("/proc/self/mountinfo"),
    )
    with listening(("", 0x1234)) as listener:
        print("sockets", "00000000:1234 00000000:0000 0A" in read("/proc/net/tcp"))
        inode = os.fstat(listener.fileno()).st_ino
        link = os.readlink(f"/proc/self/fd/{listener.fileno()}")
        print("owner", f" {inode} " in read("/proc/net/tcp"), link == f"socket:[{inode}]")
    signal.signal(signal.SIGPROF, lambda *_: print("profiled"))
    signal.setitimer(signal.ITIMER_PROF, 0.001)
    while signal.getitimer(signal.ITIMER_PROF)[0] > 0:
        pass


def names():
    print(socket.if_nameindex())
    request = struct.pack("16s16x", b"eth0")
    print(socket.inet_ntoa(fcntl.ioctl(socket.socket(), 0x8915, request)[20:24]))
    print([each[4][0] for each in socket.getaddrinfo("n2", 1, type=socket.SOCK_STREAM, flags=socket.AI_ADDRCONFIG)])
    asking = socket.socket(type=socket.SOCK_DGRAM)
    asking.connect((read("/etc/resolv.conf").split()[1], 53))
    for name in (b"n2", b"no"):
        asking.send(b"ab\1\0\0\1" + bytes(6) + b"\2" + name + b"\0\0\1\0\1")
        answer = asking.recv(512)
        print(socket.inet_ntoa(answer[-4:]) if answer[7] else f"error {answer[3] & 15}")


def peer(ports):
    """Listens on the first port of the loopback, if it has two, and asks who is at the last, again and again."""
    *own, other = map(int, ports.split(","))

    def serve(server):
        while True:
            with server.accept()[0] as connection:
                connection.send(socket.gethostname().encode())

    for port in own:
        threading.Thread(target=serve, args=[listening(("127.0.0.1", port))]).start()
    while True:
        print(outcome(lambda: socket.create_connection(("127.0.0.1", other), 0.05).recv(9).decode()))
        time.sleep(0.1)


def sharing():
    first, second = (listening(("", 7000), socket.SO_REUSEPORT) for _ in range(2))
    clients = [socket.create_connection(("127.0.0.1", 7000)) for _ in range(6)]
    print("listeners", len(select.select([first, second], [], [], 0)[0]), len(clients))
    full = listening(("", 7001), backlog=1)
    made = [outcome(socket.create_connection, ("127.0.0.1", 7001), 0.1) for _ in range(3)]
    print("backlog", [each if isinstance(each, str) else "done" for each in made], full.fileno() > 0)
    dual = listening(("::", 7002), family=socket.AF_INET6)
    client = socket.create_connection((socket.gethostname(), 7002))
    print("mapped", dual.accept()[1][0], client.getsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG) > 535)


def bereaved():
    """A thread dies with a robust mutex."""
    mutex, attributes = ctypes.create_string_buffer(64), ctypes.create_string_buffer(16)
    libc.pthread_mutexattr_setrobust(attributes, 1)
    libc.pthread_mutex_init(mutex, attributes)
    threading.Thread(target=lambda: (libc.pthread_mutex_lock(mutex), time.sleep(0.02))).start()
    time.sleep(0.01)
    print(errno.errorcode[libc.pthread_mutex_lock(mutex)])


def blocked():
    """Calls that wait while something else happens to their socket or thread."""
    brief = struct.pack("qq", 0, 20_000)
    server = listening(("127.0.0.1", 7000), backlog=0)
    client = socket.create_connection(("127.0.0.1", 7000))
    accepted = server.accept()[0]
    client.shutdown(socket.SHUT_WR)
    accepted.setsockopt(socket.SOL_SOCKET, socket.SO_SNDTIMEO, brief)
    print("half-closed", outcome(accepted.sendall, bytes(8 * FAR)))

    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.setsockopt(socket.IPPROTO_IP, 11, 1)
    udp.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, brief)
    udp.connect(("127.0.0.1", 7001))
    udp.send(b"x")
    print("queued error", outcome(udp.recv, 1), outcome(udp.recv, 1))

    client = socket.create_connection(("127.0.0.1", 7000))
    number = server.accept()[0].detach()
    reader = threading.Thread(target=lambda: print("closed", outcome(os.read, number, 9)))
    reader.start()
    time.sleep(0.01)
    os.close(number)
    time.sleep(0.01)
    client.send(b"mine")
    reader.join()
    print("then", client.recv(1))

    signal.signal(signal.SIGUSR1, lambda *_: None)
    results = set()
    for _ in range(8):
        pipe = os.pipe()
        child = os.fork()
        if child == 0:
            time.sleep(0.01)
            os.write(pipe[1], b"x")
            os.kill(os.getppid(), signal.SIGUSR1)
            time.sleep(0.01)
            os._exit(0)
        results.add(libc.waitpid(child, None, 0) < 0 and errno.errorcode[ctypes.get_errno()])
    print("signalled", *results)

    threading.Thread(target=lambda: [(time.sleep(16), server.accept()) for _ in range(4)]).start()
    kept = [outcome(socket.create_connection, ("127.0.0.1", 7000)) for _ in range(4)]
    print("put off", [each for each in kept if isinstance(each, str)])


def segments(name):
    """Maps and deletes files."""
    for _ in range(3):
        with open(name, "w+b") as file:
            file.truncate(BLOCK)
            with mmap.mmap(file.fileno(), BLOCK) as mapping:
                mapping.write(b"x")
                print(outcome(mapping.madvise, mmap.MADV_REMOVE))
        os.remove(name)


def narrow():
    """Shrinks the buffer of a connection after its peer has learnt of the room, and reads late."""
    accepted = listening(("0.0.0.0", 7000)).accept()[0]
    time.sleep(0.01)
    accepted.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, BLOCK)
    time.sleep(0.1)
    print(len(accepted.recv(FAR // 2, socket.MSG_WAITALL)))
    signal.pause()


def flood(host):
    client = socket.socket()
    client.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, BLOCK)
    client.connect((host, 7000))
    time.sleep(0.05)
    client.sendall(bytes(FAR // 2))
    print(outcome(client.sendall, bytes(8 * FAR)))


def echo():
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.setsockopt(socket.SOL_SOCKET, 29, 1)
    udp.bind(("127.0.0.1", 7002))
    data, [(_, _, stamp)], _, sender = udp.recvmsg(9, 64)
    seconds, micros = struct.unpack("qq", stamp)
    print("stamp", abs(time.time() - seconds - micros / 1e6) < 0.002)
    udp.sendto(data, sender)


def shout():
    own = listening(("127.0.0.1", 7001))
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.sendto(b"hello", ("127.0.0.1", 7002))
    print(udp.recv(9), own.fileno() > 0)


sys.stdout.reconfigure(line_buffering=True)
globals()[sys.argv[1]](*sys.argv[2:])
signal.pause()
