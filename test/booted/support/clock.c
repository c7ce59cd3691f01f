/*
 * A time of day of a host's own. The kernel has only one for all hosts of a lab, so each program of the host
 * loads this (ld.so.preload), and adds the seconds that are in a file. See clock.py.
 *
 * It has no headers, so that a host needs a small compiler and nothing else. For 64 bits.
 */

struct moment { long seconds, fraction; }; /* a timespec, or a timeval */
struct timer { struct moment interval, first; };

void *dlsym(void *, const char *);
void *mmap(void *, long, int, int, int, long);
int open(const char *, int, ...);
int close(int);
int pthread_cond_clockwait(void *, void *, int, const struct moment *);
int sem_clockwait(void *, int, const struct moment *);

enum { REALTIME = 0, MONOTONIC = 1, REALTIME_COARSE = 5 };
enum { O_RDONLY = 0, PROT_READ = 1, MAP_SHARED = 1 };
#define RTLD_NEXT ((void *)-1)
#define MAP_FAILED ((void *)-1)

/* The file is mapped: all programs see a jump at the same instant. */
static long offset(void)
{
    static volatile long *seconds;
    if (!seconds) {
        int file = open(OFFSET, O_RDONLY);
        seconds = mmap(0, sizeof(long), PROT_READ, MAP_SHARED, file, 0);
        close(file);
    }
    return seconds == MAP_FAILED ? 0 : *seconds;
}

/* --- what time it is */

int clock_gettime(int clock, struct moment *now)
{
    static int (*real)(int, struct moment *);
    if (!real)
        real = dlsym(RTLD_NEXT, "clock_gettime");
    int failed = real(clock, now);
    if (!failed && (clock == REALTIME || clock == REALTIME_COARSE))
        now->seconds += offset();
    return failed;
}

int gettimeofday(struct moment *now, void *zone)
{
    if (now) {
        clock_gettime(REALTIME, now);
        now->fraction /= 1000;
    }
    return 0;
}

long time(long *seconds)
{
    struct moment now;
    clock_gettime(REALTIME, &now);
    if (seconds)
        *seconds = now.seconds;
    return now.seconds;
}

/* --- until when somebody waits: the kernel has to hear that in its own time */

/* These calls don't name their clock. No machine has been up for 30 years; who waits for a thousand waits for ever. */
static int is_time_of_day(const struct moment *end)
{
    return end->seconds > 1000000000L && end->seconds < 30000000000L;
}

static struct moment for_kernel(const struct moment *end)
{
    struct moment real = *end;
    if (is_time_of_day(end))
        real.seconds -= offset();
    return real;
}

int pthread_cond_timedwait(void *condition, void *mutex, const struct moment *end)
{
    struct moment real = for_kernel(end);
    return pthread_cond_clockwait(condition, mutex, is_time_of_day(end) ? REALTIME : MONOTONIC, &real);
}

int sem_timedwait(void *semaphore, const struct moment *end)
{
    struct moment real = for_kernel(end);
    return sem_clockwait(semaphore, REALTIME, &real);
}

int timerfd_settime(int file, int flags, const struct timer *wanted, struct timer *before)
{
    static int (*real)(int, int, const struct timer *, struct timer *);
    if (!real)
        real = dlsym(RTLD_NEXT, "timerfd_settime");
    struct timer timer = *wanted;
    timer.first = for_kernel(&wanted->first);
    return real(file, flags, &timer, before);
}
