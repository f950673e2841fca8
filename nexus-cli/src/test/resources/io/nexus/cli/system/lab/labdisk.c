/*
 * labdisk IMAGE FILE NAME: mounts a FUSE file system called NAME on FILE, which then has the content of IMAGE. A loop
 * device on FILE is a disk with a volatile write cache, because the loop driver turns each cache flush into an fsync.
 *
 * Writes go straight to the image. An undo record keeps the old content of every sector that has changed since the last
 * successful flush, so a power cut can take back only what no flush has covered.
 *
 * The program prints "ready", reads one command per line, and answers each with "ok":
 *
 *   stall               flushes hang, and the loop driver queues all later requests behind them
 *   slow SEED MIN MAX   each flush takes between MIN and MAX milliseconds
 *   fail                writes and flushes fail with EIO
 *   fail-once           the next flush fails with EIO
 *   heal                ends any of the above
 *   cut                 cuts the power now, and loses all unflushed sectors
 *   watch FIRST LAST    adds a range of sectors to those that `tear` waits for
 *   tear SEED SECTORS   cuts the power during a write to watched sectors, and keeps a random subset of the unflushed
 *                       units of SECTORS sectors; the answer follows the cut
 *
 * After a cut, all requests hang. When this process ends, the kernel fails all pending and later requests. It ends with
 * its standard input, so it does not outlive a killed test, and also when requests have hung for ten minutes.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum {
  SECTOR = 512,
  MAX_TRANSFER = 128 * 1024,
  MAX_HANG_SECONDS = 600,
  /* A tear waits this long for a write, and meanwhile delays each flush so that writes accumulate. */
  TEAR_WAIT_MILLIS = 6000,
  TEAR_FLUSH_MILLIS = 20,
};

struct undo {
  uint64_t sector;
  char old[SECTOR];
};

static enum { HEALTHY, STALLED, SLOW, FAILING, FAILING_ONCE, TEARING } mode;
static int image, fuse;
static uint64_t image_bytes;

static struct undo *undos;
static size_t undo_count, undo_capacity;
static bool *has_undo, *watched; /* by sector */

static uint64_t held_flush; /* 0: none. The kernel sends one fsync of a file at a time. */
static unsigned long long seed;
static unsigned slow_min, slow_max, tear_unit;
static int64_t tear_deadline;

static void require(bool condition, const char *what) {
  if (!condition) {
    fprintf(stderr, "labdisk: %s: %s\n", what, strerror(errno));
    exit(1);
  }
}

static void say(const char *line) {
  puts(line);
  fflush(stdout);
}

static int64_t now_millis(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

/* --------------- the write cache --------------- */

static void write_sectors(uint64_t offset, const char *data, size_t size) {
  static char old[MAX_TRANSFER];
  require(offset % SECTOR == 0 && size % SECTOR == 0, "a write of partial sectors");
  require(pread(image, old, size, offset) == (ssize_t) size, "read the image");
  for (size_t at = 0; at < size; at += SECTOR) {
    uint64_t sector = (offset + at) / SECTOR;
    if (has_undo[sector] || memcmp(old + at, data + at, SECTOR) == 0) continue;
    if (undo_count == undo_capacity) {
      undo_capacity = 2 * undo_capacity + 1024;
      undos = realloc(undos, undo_capacity * sizeof *undos);
      require(undos != NULL, "grow the undo record");
    }
    has_undo[sector] = true;
    undos[undo_count].sector = sector;
    memcpy(undos[undo_count++].old, old + at, SECTOR);
  }
  require(pwrite(image, data, size, offset) == (ssize_t) size, "write the image");
}

static void make_durable(void) {
  while (undo_count > 0) has_undo[undos[--undo_count].sector] = false;
}

/* Finds an unflushed change that spans two units of watched sectors. Returns the second unit, or 0. */
static uint64_t unit_entered_by_a_watched_write(void) {
  for (size_t i = 0; i < undo_count; i++) {
    uint64_t sector = undos[i].sector;
    if (sector > 0 && sector % tear_unit == 0 && watched[sector] && watched[sector - 1] && has_undo[sector - 1]) {
      return sector / tear_unit;
    }
  }
  return 0;
}

static bool coin(uint64_t unit) {
  srand48(seed * 1000003 + unit * 2654435761u);
  lrand48(); /* the first values of similar seeds are similar */
  return drand48() < 0.5;
}

/* Each unit survives by chance, except that exactly one of `split` and the unit before it does. */
static bool survives(uint64_t sector, uint64_t split) {
  uint64_t unit = sector / tear_unit;
  return split != 0 && unit == split ? !coin(unit - 1) : coin(unit);
}

static void cut_power(bool torn, uint64_t split) {
  for (size_t i = 0; i < undo_count; i++) {
    if (!torn || !survives(undos[i].sector, split)) {
      require(pwrite(image, undos[i].old, SECTOR, undos[i].sector * SECTOR) == SECTOR, "write the image");
    }
  }
  say("ok");
  alarm(MAX_HANG_SECONDS);
  while (getchar() != EOF) {}
  exit(0);
}

/* --------------- FUSE --------------- */

static void reply(uint64_t request, int error, const void *body, size_t size) {
  struct fuse_out_header header = {.len = sizeof header + size, .error = -error, .unique = request};
  struct iovec parts[] = {{&header, sizeof header}, {(void *) body, size}};
  require(writev(fuse, parts, 2) >= 0 || errno == ENOENT, "reply"); /* ENOENT: the request was interrupted */
}

static void flush(uint64_t request) {
  switch (mode) {
    case STALLED:
      require(held_flush == 0, "a second flush during a stall");
      held_flush = request;
      return;
    case FAILING_ONCE:
      mode = HEALTHY;
      /* fall through */
    case FAILING: /* The cache keeps its content, which includes writes whose own flush is still to come. */
      reply(request, EIO, NULL, 0);
      return;
    case SLOW:
      usleep(1000 * (slow_min + lrand48() % (slow_max - slow_min + 1)));
      break;
    case TEARING: {
      uint64_t split = unit_entered_by_a_watched_write();
      if (split != 0) cut_power(true, split);
      usleep(1000 * TEAR_FLUSH_MILLIS);
      break;
    }
    case HEALTHY:
      break;
  }
  make_durable();
  reply(request, 0, NULL, 0);
}

static void serve_request(void) {
  static _Alignas(8) char buffer[MAX_TRANSFER + 4096];
  static char data[MAX_TRANSFER];
  if (read(fuse, buffer, sizeof buffer) < 0) {
    if (errno == ENODEV) exit(0); /* unmounted */
    require(errno == EAGAIN || errno == EINTR || errno == ENOENT, "read a request");
    return;
  }
  const struct fuse_in_header *header = (const void *) buffer;
  const void *body = header + 1;
  uint64_t request = header->unique;
  switch (header->opcode) {
    case FUSE_INIT: {
      struct fuse_init_out out = {
          .major = FUSE_KERNEL_VERSION,
          .minor = FUSE_KERNEL_MINOR_VERSION,
          .flags = FUSE_BIG_WRITES,
          .max_write = MAX_TRANSFER};
      reply(request, 0, &out, sizeof out);
      break;
    }
    case FUSE_GETATTR: {
      struct fuse_attr_out out = {
          .attr_valid = 86400, .attr = {.ino = FUSE_ROOT_ID, .size = image_bytes, .mode = S_IFREG | 0600, .nlink = 1}};
      reply(request, 0, &out, sizeof out);
      break;
    }
    case FUSE_STATFS: {
      struct fuse_statfs_out out = {.st = {.bsize = 4096}};
      reply(request, 0, &out, sizeof out);
      break;
    }
    case FUSE_OPEN: {
      struct fuse_open_out out = {.open_flags = FOPEN_DIRECT_IO};
      reply(request, 0, &out, sizeof out);
      break;
    }
    case FUSE_READ: {
      const struct fuse_read_in *in = body;
      ssize_t size = pread(image, data, in->size, in->offset);
      require(size >= 0, "read the image");
      reply(request, 0, data, size);
      break;
    }
    case FUSE_WRITE: {
      const struct fuse_write_in *in = body;
      struct fuse_write_out out = {.size = in->size};
      if (mode == FAILING) {
        reply(request, EIO, NULL, 0);
      } else {
        write_sectors(in->offset, (const char *) (in + 1), in->size);
        reply(request, 0, &out, sizeof out);
      }
      break;
    }
    case FUSE_FSYNC:
      flush(request);
      break;
    case FUSE_FORGET:
    case FUSE_BATCH_FORGET:
    case FUSE_INTERRUPT:
      break; /* these take no reply */
    default:
      reply(request, ENOSYS, NULL, 0);
  }
}

/* --------------- commands --------------- */

static void obey_command(void) {
  char line[128];
  unsigned long long first, last;
  if (!fgets(line, sizeof line, stdin)) exit(0);
  if (strcmp(line, "cut\n") == 0) {
    cut_power(false, 0);
  } else if (sscanf(line, "tear %llu %u", &seed, &tear_unit) == 2 && tear_unit > 0) {
    mode = TEARING;
    tear_deadline = now_millis() + TEAR_WAIT_MILLIS;
    return;
  } else if (sscanf(line, "watch %llu %llu", &first, &last) == 2 && last < image_bytes / SECTOR) {
    while (first <= last) watched[first++] = true;
  } else if (sscanf(line, "slow %llu %u %u", &seed, &slow_min, &slow_max) == 3 && slow_min <= slow_max) {
    mode = SLOW;
    srand48(seed);
  } else if (strcmp(line, "stall\n") == 0) {
    mode = STALLED;
  } else if (strcmp(line, "fail\n") == 0) {
    mode = FAILING;
  } else if (strcmp(line, "fail-once\n") == 0) {
    mode = FAILING_ONCE;
  } else if (strcmp(line, "heal\n") == 0) {
    mode = HEALTHY;
  } else {
    say("unknown command");
    return;
  }
  alarm(mode == STALLED ? MAX_HANG_SECONDS : 0);
  if (held_flush != 0) {
    uint64_t request = held_flush;
    held_flush = 0;
    flush(request);
  }
  say("ok");
}

int main(int argc, char **argv) {
  if (argc != 4) {
    fputs("usage: labdisk IMAGE FILE NAME\n", stderr);
    return 2;
  }
  require((image = open(argv[1], O_RDWR)) >= 0, argv[1]);
  image_bytes = lseek(image, 0, SEEK_END);
  has_undo = calloc(image_bytes / SECTOR, sizeof(bool));
  watched = calloc(image_bytes / SECTOR, sizeof(bool));
  require(has_undo != NULL && watched != NULL, "allocate the sector maps");
  require((fuse = open("/dev/fuse", O_RDWR | O_NONBLOCK)) >= 0, "/dev/fuse");
  char options[128];
  snprintf(options, sizeof options, "fd=%d,rootmode=%o,user_id=%u,group_id=%u,max_read=%d", fuse, S_IFREG, getuid(),
           getgid(), MAX_TRANSFER);
  require(mount(argv[3], argv[2], "fuse", MS_NOSUID | MS_NODEV, options) == 0, "mount");
  setvbuf(stdin, NULL, _IONBF, 0); /* poll does not see buffered commands */
  say("ready");
  for (;;) {
    struct pollfd inputs[] = {{.fd = STDIN_FILENO, .events = POLLIN}, {.fd = fuse, .events = POLLIN}};
    require(poll(inputs, 2, mode == TEARING ? 100 : -1) >= 0 || errno == EINTR, "poll");
    if (inputs[0].revents) obey_command();
    if (inputs[1].revents) serve_request();
    if (mode == TEARING) {
      int64_t left = tear_deadline - now_millis();
      if (left <= TEAR_WAIT_MILLIS / 2) tear_unit = 1; /* few writes span two large units */
      if (left <= 0) cut_power(true, 0);
    }
  }
}
