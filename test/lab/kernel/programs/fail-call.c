/*
 * Runs a command in which the system call CALL fails with ERROR. Without ERROR, the caller is killed. If FLAG is defined,
 * the call fails only when its second argument has that flag. Define these macros on the compiler's command line.
 */
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define ALLOW_UNLESS(test, value) BPF_JUMP(BPF_JMP | test, value, 1, 0), BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW)

static struct sock_filter filter[] = {
    LOAD(nr),
    ALLOW_UNLESS(BPF_JEQ, CALL),
#ifdef FLAG
    LOAD(args[1]),
    ALLOW_UNLESS(BPF_JSET, FLAG),
#endif
#ifdef ERROR
    BPF_STMT(BPF_RET, SECCOMP_RET_ERRNO | ERROR),
#else
    BPF_STMT(BPF_RET, SECCOMP_RET_KILL_PROCESS),
#endif
};

int main(int argc, char **argv) {
  struct sock_fprog program = {.len = sizeof filter / sizeof filter[0], .filter = filter};
  /* Root does not need no_new_privs. */
  if (geteuid() != 0) prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  if (prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0) execv(argv[1], &argv[1]);
  perror("fail-call");
  return 1;
}
