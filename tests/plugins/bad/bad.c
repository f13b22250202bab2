/* One source for the zoo of bad plugins: each is built from it with macros that break one thing.
 *
 * BAD_NAME: the plugin's name. NOTE_MAJOR, NOTE_MINOR, NOTE_NAME, SYMBOL_MINOR, SYMBOL_NAME: facts to lie about.
 * WITHOUT_NOTE and WITHOUT_SYMBOL leave them out. DECIDE: the decision to break. GROUP: the kind's API group.
 * DESCRIBE: a decision that it also makes when it states its facts. RUNTIME: it imitates the runtime of Go. */
#include <konductor/plugin.h>

#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#ifndef NOTE_MINOR
#define NOTE_MINOR 0
#endif
#ifndef SYMBOL_MINOR
#define SYMBOL_MINOR 0
#endif
#ifndef NOTE_NAME
#define NOTE_NAME BAD_NAME
#endif
#ifndef SYMBOL_NAME
#define SYMBOL_NAME BAD_NAME
#endif
#ifndef DECIDE
#define DECIDE decide_nothing
#endif
#ifndef KIND_SIZE
#define KIND_SIZE sizeof(konductor_kind)
#endif

int32_t decide_nothing(const konductor_input* input, const konductor_sink* sink);
int32_t decide_slowly(const konductor_input* input, const konductor_sink* sink);
int32_t decide_endlessly(const konductor_input* input, const konductor_sink* sink);
int32_t decide_busily(const konductor_input* input, const konductor_sink* sink);
int32_t decide_through_null(const konductor_input* input, const konductor_sink* sink);
int32_t decide_to_exit(const konductor_input* input, const konductor_sink* sink);
int32_t decide_too_deeply(const konductor_input* input, const konductor_sink* sink);
int32_t decide_out_of_range(const konductor_input* input, const konductor_sink* sink);
int32_t decide_garbage(const konductor_input* input, const konductor_sink* sink);
int32_t decide_for_three(const konductor_input* input, const konductor_sink* sink);
int32_t decide_aloud(const konductor_input* input, const konductor_sink* sink);
int32_t decide_and_leak(const konductor_input* input, const konductor_sink* sink);
int32_t decide_greedily(const konductor_input* input, const konductor_sink* sink);
int32_t decide_without_memory(const konductor_input* input, const konductor_sink* sink);
int32_t decide_in_runtime(const konductor_input* input, const konductor_sink* sink);

int32_t decide_nothing(const konductor_input* input, const konductor_sink* sink) {
  (void)input;
  (void)sink;
  return 0;
}

int32_t decide_slowly(const konductor_input* input, const konductor_sink* sink) {
  (void)input;
  (void)sink;
  struct timespec start;
  struct timespec now;
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &start);
  do clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  while ((now.tv_sec - start.tv_sec) * 1000 + (now.tv_nsec - start.tv_nsec) / 1000000 < 1500);
  return 0;
}

/* It sleeps, so it takes no processor time. */
int32_t decide_endlessly(const konductor_input* input, const konductor_sink* sink) {
  (void)input;
  (void)sink;
  const struct timespec second = {.tv_sec = 1};
  for (;;) nanosleep(&second, NULL);
}

int32_t decide_busily(const konductor_input* input, const konductor_sink* sink) {
  (void)input;
  (void)sink;
  for (volatile unsigned round = 0;;) round = round + 1;
}

/* The next two spare a Lamp that is called "good". */
static int is_good(const konductor_input* input) {
  return input->name.size == 4 && memcmp(input->name.data, "good", 4) == 0;
}

int32_t decide_through_null(const konductor_input* input, const konductor_sink* sink) {
  (void)sink;
  static const volatile int32_t* volatile nowhere;
  return is_good(input) ? 0 : *nowhere;
}

int32_t decide_to_exit(const konductor_input* input, const konductor_sink* sink) {
  (void)sink;
  if (!is_good(input)) exit(0);
  return 0;
}

/* Uses 256 MB of stack: more than a thread has, and not all memory if the stack has no limit. */
static int32_t go_deeper(int32_t depth) {
  volatile char frame[4096];
  frame[0] = 0;
  return depth == 65536 ? 0 : go_deeper(depth + 1) + frame[0];
}

int32_t decide_too_deeply(const konductor_input* input, const konductor_sink* sink) {
  (void)input;
  (void)sink;
  return go_deeper(0);
}

int32_t decide_out_of_range(const konductor_input* input, const konductor_sink* sink) {
  (void)input;
  const konductor_verdict verdict = {.struct_size = sizeof(verdict), .kind = KONDUCTOR_GRANT};
  sink->verdict(sink->context, 1000000000, &verdict);
  return 0;
}

int32_t decide_garbage(const konductor_input* input, const konductor_sink* sink) {
  (void)input;
  const konductor_str garbage = KONDUCTOR_STR("{\"level\": \xff\xfe");
  sink->state(sink->context, garbage);
  return 0;
}

static int64_t holders_in(const konductor_input* input) {
  int64_t holders = 0;
  for (size_t i = 0; i < input->claim_count; ++i) holders += input->claims[i]->state == KONDUCTOR_GRANTED;
  return holders;
}

static int32_t grant_up_to(int64_t limit, const konductor_input* input, const konductor_sink* sink) {
  const konductor_verdict verdict = {.struct_size = sizeof(verdict), .kind = KONDUCTOR_GRANT};
  int64_t left = limit - holders_in(input);
  if (left > input->max_grants) left = input->max_grants;
  for (size_t i = 0; i < input->claim_count; ++i) {
    if (input->claims[i]->state == KONDUCTOR_WAITING && left-- > 0) sink->verdict(sink->context, i, &verdict);
  }
  return 0;
}

int32_t decide_for_three(const konductor_input* input, const konductor_sink* sink) {
  return grant_up_to(3, input, sink);
}

int32_t decide_aloud(const konductor_input* input, const konductor_sink* sink) {
  puts("noise of a call");
  return sink == NULL ? 0 : grant_up_to(1, input, sink);
}

static void lose_mebibytes(size_t count) {
  static char* volatile lost;
  for (; count > 0; --count) {
    lost = malloc(1U << 20U);
    memset(lost, 1, 1U << 20U);
  }
}

int32_t decide_and_leak(const konductor_input* input, const konductor_sink* sink) {
  lose_mebibytes(2);
  return grant_up_to(1, input, sink);
}

int32_t decide_greedily(const konductor_input* input, const konductor_sink* sink) {
  (void)sink;
  lose_mebibytes(is_good(input) ? 1 : 700);
  return 0;
}

/* Gives up if the kernel refuses memory, as a plugin in C++ does when it catches std::bad_alloc. */
int32_t decide_without_memory(const konductor_input* input, const konductor_sink* sink) {
  (void)sink;
  void* const volatile memory = malloc(is_good(input) ? 1 : (size_t)PTRDIFF_MAX);
  const int32_t code = memory == NULL ? 1 : 0;
  free(memory);
  return code;
}

#ifdef RUNTIME
static void on_signal(int number) {
  (void)number;
}

__attribute__((constructor)) static void start_runtime(void) {
  fputs("the runtime starts\n", stderr);
  signal(SIGPIPE, on_signal);
  sigset_t blocked;
  sigemptyset(&blocked);
  sigaddset(&blocked, SIGUSR2);
  pthread_sigmask(SIG_BLOCK, &blocked, NULL);
  struct rlimit files;
  getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  setrlimit(RLIMIT_NOFILE, &files);
}

static void* stay_idle(void* unused) {
  while (pause() < 0) continue;
  return unused;
}

/* Its first call reserves a heap, and starts a thread for each of 64 cores. It uses hardly any of that memory. */
int32_t decide_in_runtime(const konductor_input* input, const konductor_sink* sink) {
  static void* volatile heap;
  if (heap == NULL) {
    if ((heap = malloc(256U << 20U)) == NULL) abort();
    pthread_t thread;
    for (int core = 0; core < 64; ++core)
      if (pthread_create(&thread, NULL, stay_idle, NULL) != 0) abort();
  }
  return sink == NULL ? 0 : grant_up_to(1, input, sink);
}
#endif

#ifdef DESCRIBE
static int32_t describe(const konductor_question* question, const konductor_facts_sink* sink) {
  const konductor_str none = {NULL, 0};
  sink->usage(sink->context, 1, holders_in(question->input), none);
  sink->availability(sink->context, KONDUCTOR_AVAILABLE, none, none);
  return DESCRIBE(question->input, NULL);
}

static const konductor_command run = {.struct_size = sizeof(konductor_command),
                                      .action = KONDUCTOR_RUN,
                                      .verb = KONDUCTOR_STR("run"),
                                      .summary = KONDUCTOR_STR("Run a command by its light")};
static const konductor_command* const commands[] = {&run};
static const konductor_facts facts = {.struct_size = sizeof(konductor_facts), .describe = describe};
static const konductor_extension extensions[] = {{KONDUCTOR_STR("example.com/of-a-later-host"), "ignored"},
                                                 {KONDUCTOR_STR(KONDUCTOR_FACTS), &facts}};
#endif

#ifndef WITHOUT_SYMBOL
static const konductor_kind lamp = {
    .struct_size = KIND_SIZE,
    .mode = KONDUCTOR_MODE_GRANTED,
    .claim_lifetime = KONDUCTOR_WITH_POD,
    .description = KONDUCTOR_STR("A Lamp."),
    .claim_description = KONDUCTOR_STR("A Switch asks for a Lamp."),
    .names = {KONDUCTOR_STR("Lamp"), KONDUCTOR_STR("lamps"), KONDUCTOR_STR("lamp"), {NULL, 0}},
    .claim = {KONDUCTOR_STR("Switch"), KONDUCTOR_STR("switches"), KONDUCTOR_STR("switch"), {NULL, 0}},
    .primitive_field = KONDUCTOR_STR("lamp"),
    .decide = DECIDE,
#ifdef DESCRIBE
    .commands = commands,
    .command_count = 1,
    .extensions = extensions,
    .extension_count = 2,
#endif
#ifdef GROUP
    .group = KONDUCTOR_STR(GROUP),
#endif
};

static const konductor_kind* const kinds[] = {&lamp};

const konductor_plugin konductor_plugin_v1 = {
    .struct_size = sizeof(konductor_plugin),
    .abi_major = KONDUCTOR_ABI_MAJOR,
    .min_host_minor = SYMBOL_MINOR,
    .name = KONDUCTOR_STR(SYMBOL_NAME),
    .version = KONDUCTOR_STR("1.0.0"),
    .kinds = kinds,
    .kind_count = 1,
};
#endif

#ifndef WITHOUT_NOTE
#ifdef NOTE_MAJOR
#undef KONDUCTOR_ABI_MAJOR
#define KONDUCTOR_ABI_MAJOR NOTE_MAJOR
#endif
KONDUCTOR_DECLARE_NOTE(NOTE_NAME, "1.0.0", NOTE_MINOR);
#endif
