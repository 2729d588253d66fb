/*
 * The first process of a guest in which AkkaHa's feeder holds a real kernel's watchdog. It loads the modules beside it, changes into the disk, starts
 * the feeder, lets it feed for longer than the timeout, and stops it. Each step is printed on the console, with CLOCK_BOOTTIME.
 */
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mount.h>
#include <sys/reboot.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define TEXT_OF(x) #x
#define TEXT(x) TEXT_OF(x)

static void say(const char *what)
{
    struct timespec now;
    clock_gettime(CLOCK_BOOTTIME, &now);
    printf("%ld.%03ld guest: %s\n", (long)now.tv_sec, now.tv_nsec / 1000000, what);
    fflush(stdout);
}

static void fail(const char *what)
{
    perror(what);
    sleep(1);
    reboot(RB_POWER_OFF);
}

static void load(const char *name)
{
    char path[64];
    snprintf(path, sizeof path, "/%s.ko", name);
    int file = open(path, O_RDONLY);
    if (file < 0 || syscall(SYS_finit_module, file, "", 0) != 0)
        fail(path);
    close(file);
}

int main(void)
{
    /* In dependency order. */
    static const char *const modules[] = {
        "virtio_ring", "virtio", "virtio_pci_modern_dev", "virtio_pci_legacy_dev", "virtio_pci", "virtio_blk", "watchdog", "softdog",
    };
    mkdir("/dev", 0755);
    mount("dev", "/dev", "devtmpfs", 0, "");
    int console = open("/dev/console", O_RDWR);
    for (int stream = 0; stream < 3; stream++)
        dup2(console, stream);
    for (unsigned i = 0; i < sizeof modules / sizeof *modules; i++)
        load(modules[i]);
    mkdir("/disk", 0755);
    for (int tries = 0; mount("/dev/vda", "/disk", "ext4", 0, "") != 0; tries++) {
        if (tries > 100)
            fail("/dev/vda");
        usleep(50000);
    }
    if (mount("/dev", "/disk/dev", "", MS_MOVE, "") != 0 || chroot("/disk") != 0 || chdir("/") != 0)
        fail("/disk");
    mount("proc", "/proc", "proc", 0, "");
    mkdir("/tmp/guests", 0700);
    say("up");

    setenv("DOTNET_SYSTEM_GLOBALIZATION_INVARIANT", "1", 1);
    setenv("DOTNET_EnableDiagnostics", "0", 1);
    int feeder = fork();
    if (feeder == 0) {
        execl("/dotnet/dotnet", "dotnet", "/app/AkkaHa.Devices.Tests.dll", "watchdog-feeder", "--device", "/dev/watchdog", "--timeout", TEXT(TIMEOUT),
              "--folder", "/tmp", "--run-directory", "/tmp/guests", "--cgroup", "", "--lease-limit", "60", (char *)0);
        fail("/dotnet/dotnet");
    }
    struct stat ignored;
    while (stat("/tmp/feeder.sock", &ignored) != 0)
        usleep(100000);
    say("armed");
    sleep(TIMEOUT + 3);
    kill(feeder, SIGSTOP);
    say("stopped");
    sleep(4 * TIMEOUT);
    say("lives");
    reboot(RB_POWER_OFF);
}
