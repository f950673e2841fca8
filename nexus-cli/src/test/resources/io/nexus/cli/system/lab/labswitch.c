/*
 * A switch for Ethernet frames between TAP devices, one for each host of the lab: loses and delays the frames of each
 * direction of each pair as it is told. Host i has the MAC address 02:4e:58:00:00:(i+1).
 *
 *   labswitch SEED DEVICE...      creates the devices, says "ready", then reads from standard input, one line each:
 *     set FROM TO LOSS DELAY JITTER   lose LOSS of 100 frames, keep the others DELAY ms, plus or minus JITTER
 *     drop FROM TO PORT               lose the TCP segments for that destination port; up to four ports
 *     clear                           lose and keep nothing
 *   and answers "ok". Ends with its standard input; the devices go with it.
 */
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum { HOSTS = 16, FRAME = 2048, WAITING = 20000, PORTS = 4 };

struct rule { int loss, delay, jitter, port_count, ports[PORTS]; };
struct frame { int64_t due; int64_t number; int to; int size; unsigned char *bytes; };

static struct rule rules[HOSTS][HOSTS];
static struct frame heap[WAITING];
static int waiting, hosts, taps[HOSTS];
static int64_t numbers;

static int64_t now_us(void) {
  struct timespec t;
  clock_gettime(CLOCK_MONOTONIC, &t);
  return t.tv_sec * 1000000LL + t.tv_nsec / 1000;
}

static int before(const struct frame *a, const struct frame *b) {
  return a->due != b->due ? a->due < b->due : a->number < b->number;
}

static void keep(struct frame f) {
  if (waiting == WAITING) {
    free(f.bytes); /* a full queue loses, as a real one does */
    return;
  }
  int i = waiting++;
  for (; i > 0 && before(&f, &heap[(i - 1) / 2]); i = (i - 1) / 2) heap[i] = heap[(i - 1) / 2];
  heap[i] = f;
}

static struct frame take(void) {
  struct frame top = heap[0], last = heap[--waiting];
  int i = 0;
  for (int child; (child = 2 * i + 1) < waiting; i = child) {
    if (child + 1 < waiting && before(&heap[child + 1], &heap[child])) child++;
    if (!before(&heap[child], &last)) break;
    heap[i] = heap[child];
  }
  heap[i] = last;
  return top;
}

/* Returns the destination port of a TCP segment over IPv4, or -1 for any other frame. */
static int tcp_port(const unsigned char *bytes, int size) {
  if (size < 34 || bytes[12] != 0x08 || bytes[13] != 0x00 || bytes[23] != 6) return -1;
  int tcp = 14 + 4 * (bytes[14] & 15);
  return size < tcp + 4 ? -1 : bytes[tcp + 2] << 8 | bytes[tcp + 3];
}

static void pass(int from, int to, const unsigned char *bytes, int size) {
  struct rule r = rules[from][to];
  for (int i = 0; i < r.port_count; i++) if (r.ports[i] == tcp_port(bytes, size)) return;
  if (r.loss > 0 && lrand48() % 100 < r.loss) return;
  if (r.delay == 0 && r.jitter == 0) {
    if (write(taps[to], bytes, size) < 0) return; /* lost */
    return;
  }
  int64_t delay = r.delay * 1000LL + (r.jitter > 0 ? lrand48() % (2000LL * r.jitter) - 1000LL * r.jitter : 0);
  struct frame f = {now_us() + (delay > 0 ? delay : 0), numbers++, to, size, malloc(size)};
  if (f.bytes == NULL) return;
  memcpy(f.bytes, bytes, size);
  keep(f);
}

static void forward(int from) {
  unsigned char frame[FRAME];
  for (int burst = 0; burst < 64; burst++) {
    int size = read(taps[from], frame, sizeof frame);
    if (size < 14) return;
    int to = frame[5] - 1;
    if (frame[0] & 1) {
      for (int i = 0; i < hosts; i++) if (i != from) pass(from, i, frame, size);
    } else if (to >= 0 && to < hosts && to != from) {
      pass(from, to, frame, size);
    }
  }
}

static void command(const char *line) {
  int from, to, port;
  struct rule r = {0};
  if (sscanf(line, "set %d %d %d %d %d", &from, &to, &r.loss, &r.delay, &r.jitter) == 5 && from >= 0 && from < hosts
      && to >= 0 && to < hosts) {
    rules[from][to] = r;
  } else if (sscanf(line, "drop %d %d %d", &from, &to, &port) == 3 && from >= 0 && from < hosts && to >= 0 && to < hosts
      && rules[from][to].port_count < PORTS) {
    rules[from][to].ports[rules[from][to].port_count++] = port;
  } else if (strncmp(line, "clear", 5) == 0) {
    memset(rules, 0, sizeof rules);
  } else {
    printf("what? %s\n", line);
    fflush(stdout);
    return;
  }
  printf("ok\n");
  fflush(stdout);
}

static int commands(void) {
  static char line[256];
  static int length;
  char bytes[256];
  int n = read(0, bytes, sizeof bytes);
  for (int i = 0; i < n; i++) {
    if (bytes[i] == '\n') {
      line[length] = 0;
      command(line);
      length = 0;
    } else if (length < (int) sizeof line - 1) {
      line[length++] = bytes[i];
    }
  }
  return n > 0;
}

static int open_tap(const char *name) {
  struct ifreq request;
  memset(&request, 0, sizeof request);
  request.ifr_flags = IFF_TAP | IFF_NO_PI;
  strncpy(request.ifr_name, name, IFNAMSIZ - 1);
  int tap = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
  if (tap < 0 || ioctl(tap, TUNSETIFF, &request) < 0) {
    perror(name);
    exit(1);
  }
  return tap;
}

int main(int argc, char **argv) {
  if (argc < 3 || argc - 2 > HOSTS) return 2;
  srand48(atol(argv[1]));
  hosts = argc - 2;
  for (int i = 0; i < hosts; i++) taps[i] = open_tap(argv[i + 2]);
  printf("ready\n");
  fflush(stdout);
  for (;;) {
    struct pollfd polled[HOSTS + 1];
    for (int i = 0; i < hosts; i++) polled[i] = (struct pollfd) {taps[i], POLLIN, 0};
    polled[hosts] = (struct pollfd) {0, POLLIN, 0};
    int64_t wait = waiting == 0 ? -1 : heap[0].due - now_us();
    poll(polled, hosts + 1, waiting == 0 ? -1 : wait <= 0 ? 0 : (int) ((wait + 999) / 1000));
    for (int64_t now = now_us(); waiting > 0 && heap[0].due <= now;) {
      struct frame f = take();
      if (write(taps[f.to], f.bytes, f.size) < 0) { /* lost */ }
      free(f.bytes);
    }
    for (int i = 0; i < hosts; i++) if (polled[i].revents & POLLIN) forward(i);
    if (polled[hosts].revents && !commands()) return 0;
  }
}
