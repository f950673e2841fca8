/*
 * Preloaded into User-Mode Linux 6.1, which restores a guest process's registers from a buffer of a fixed size. The host's
 * kernel accepts only the whole XSAVE area, which is larger on a processor with AMX, so the guest would panic there.
 * This library completes the buffer with the process's current state. Only one thread of the guest's kernel calls ptrace.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <elf.h>
#include <stdarg.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/types.h>
#include <sys/uio.h>

static long (*real_ptrace)(enum __ptrace_request, ...);

__attribute__((constructor)) static void begin(void) { real_ptrace = dlsym(RTLD_NEXT, "ptrace"); }

long ptrace(enum __ptrace_request request, ...) {
  static char area[65536]; /* too large for a stack of the guest's kernel */
  va_list arguments;
  va_start(arguments, request);
  pid_t pid = va_arg(arguments, pid_t);
  void *address = va_arg(arguments, void *);
  void *data = va_arg(arguments, void *);
  va_end(arguments);

  struct iovec whole = {area, sizeof area};
  struct iovec *given = data;
  if (request == PTRACE_SETREGSET && address == (void *) NT_X86_XSTATE
      && real_ptrace(PTRACE_GETREGSET, pid, address, &whole) == 0 && given->iov_len < whole.iov_len) {
    memcpy(area, given->iov_base, given->iov_len);
    data = &whole;
  }
  return real_ptrace(request, pid, address, data);
}
