/* A FUSE file system that mirrors a directory and hangs on command, as an NFS mount whose server is gone.
 *
 * usage: hangfs MOUNTPOINT FOLDER [-oOPTIONS].
 * While FOLDER.hang exists no call returns, and the first makes FOLDER.held. With FOLDER.flushes, that includes close.
 *
 * FOLDER.isolated imitates pmxcfs on an isolated node: a rename blocks for the milliseconds in that file and fails with
 * EPERM, later ones fail with EACCES, and reads work. */
#define FUSE_USE_VERSION 31
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fuse.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

static char folder[4096], hang[4200], held[4200], flushes[4200], isolated[4200];

static int status(int result) { return result < 0 ? -errno : result; }

/* Every call comes through here: the place to hang. */
static const char *real(const char *path, char *buffer, size_t size)
{
    struct timespec pause = {0, 10000000};
    /* Check once for both, or a call could start to hang without creating the marker. */
    if (!access(hang, F_OK)) {
        close(creat(held, 0600));
        while (!access(hang, F_OK))
            nanosleep(&pause, NULL);
    }
    snprintf(buffer, size, "%s%s", folder, path);
    return buffer;
}
#define REAL(path) real(path, (char[8192]){0}, 8192)

static int do_getattr(const char *path, struct stat *st, struct fuse_file_info *fi) { return status(lstat(REAL(path), st)); }
static int do_mkdir(const char *path, mode_t mode) { return status(mkdir(REAL(path), mode)); }
static int do_unlink(const char *path) { return status(unlink(REAL(path))); }
static int do_chmod(const char *path, mode_t mode, struct fuse_file_info *fi) { return status(chmod(REAL(path), mode)); }
static int do_truncate(const char *path, off_t size, struct fuse_file_info *fi) { return status(truncate(REAL(path), size)); }
static int do_statfs(const char *path, struct statvfs *st) { return status(statvfs(REAL(path), st)); }

static int do_rename(const char *from, const char *to, unsigned int flags)
{
    FILE *delay = fopen(isolated, "r");
    if (delay) {
        int milliseconds, is_first = fscanf(delay, "%d", &milliseconds) == 1;
        fclose(delay);
        if (!is_first)
            return -EACCES;
        close(creat(held, 0600));
        usleep(milliseconds * 1000);
        close(creat(isolated, 0600));
        return -EPERM;
    }
    return flags ? -EINVAL : status(rename(REAL(from), REAL(to)));
}

static int open_file(const char *path, int flags, mode_t mode, struct fuse_file_info *fi)
{
    int file = open(REAL(path), flags & ~O_DIRECT, mode);
    if (file < 0)
        return -errno;
    fi->fh = file;
    fi->direct_io = 1;
    return 0;
}

static int do_create(const char *path, mode_t mode, struct fuse_file_info *fi) { return open_file(path, fi->flags | O_CREAT, mode, fi); }
static int do_open(const char *path, struct fuse_file_info *fi) { return open_file(path, fi->flags, 0, fi); }

static int do_read(const char *path, char *bytes, size_t count, off_t offset, struct fuse_file_info *fi)
{
    REAL(path);
    return status(pread(fi->fh, bytes, count, offset));
}

static int do_write(const char *path, const char *bytes, size_t count, off_t offset, struct fuse_file_info *fi)
{
    REAL(path);
    return status(pwrite(fi->fh, bytes, count, offset));
}

static int do_fsync(const char *path, int datasync, struct fuse_file_info *fi)
{
    REAL(path);
    return status(fsync(fi->fh));
}

static int do_fsyncdir(const char *path, int datasync, struct fuse_file_info *fi)
{
    REAL(path);
    return 0;
}

static int do_readdir(const char *path, void *list, fuse_fill_dir_t add, off_t offset, struct fuse_file_info *fi,
                      enum fuse_readdir_flags flags)
{
    DIR *directory = opendir(REAL(path));
    if (!directory)
        return -errno;
    for (struct dirent *entry; (entry = readdir(directory));)
        add(list, entry->d_name, NULL, 0, 0);
    return status(closedir(directory));
}

/* The kernel stops sending these after the first ENOSYS. */
static int do_flush(const char *path, struct fuse_file_info *fi)
{
    if (access(flushes, F_OK))
        return -ENOSYS;
    REAL(path);
    return 0;
}

static int do_release(const char *path, struct fuse_file_info *fi) { return status(close(fi->fh)); }

/* Files keep their inode numbers, as on a server. */
static void *do_init(struct fuse_conn_info *connection, struct fuse_config *config)
{
    config->use_ino = 1;
    return NULL;
}

static const struct fuse_operations operations = {
    .init = do_init, .getattr = do_getattr, .mkdir = do_mkdir, .unlink = do_unlink, .chmod = do_chmod, .truncate = do_truncate, .statfs = do_statfs,
    .rename = do_rename, .create = do_create, .open = do_open, .read = do_read, .write = do_write, .fsync = do_fsync,
    .fsyncdir = do_fsyncdir, .readdir = do_readdir, .flush = do_flush, .release = do_release,
};

int main(int argc, char **argv)
{
    if (argc < 3 || argc > 4 || !realpath(argv[2], folder))
        return 2;
    snprintf(hang, sizeof hang, "%s.hang", folder);
    snprintf(held, sizeof held, "%s.held", folder);
    snprintf(flushes, sizeof flushes, "%s.flushes", folder);
    snprintf(isolated, sizeof isolated, "%s.isolated", folder);
    /* Disable the kernel's caches. */
    char *arguments[] = {argv[0], "-f", "-oattr_timeout=0,entry_timeout=0", argv[1], argv[3], NULL};
    return fuse_main(argc + 1, arguments, &operations, NULL);
}
