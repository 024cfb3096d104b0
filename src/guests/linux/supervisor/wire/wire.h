// Talks to the simulator over stdin and stdout. ../../wire/messages.ts defines the messages, and wire.ts their format.
#pragma once
#include "messages.h"

typedef struct {
  int16_t kind;
  // A letter for each field: n for a number, t for a text, b for bytes.
  const char *layout;
  bool has_effect;
} Form;

typedef AnswerOrder Answer;

// Buffers a report, as in TELL(FileRemove, .path = path). It is sent with the next question, or when the turn ends.
#define TELL(Name, ...) report((Form)FORM_OF_##Name, &(Name##Report){__VA_ARGS__}, false)
// Sends a report and returns its answer, whose bytes are valid until the next question.
#define ASK(Name, ...) report((Form)FORM_OF_##Name, &(Name##Report){__VA_ARGS__}, true)
#define ASK_IF(asks, Name, ...) report((Form)FORM_OF_##Name, &(Name##Report){__VA_ARGS__}, asks)
Answer report(Form form, const void *fields, bool is_question);
// For a report that is only a list in bytes. Those that follow each other become one, with the time of the next report.
#define TELL_MORE(Name, ...) report_more((Form)FORM_OF_##Name, __VA_ARGS__)
void report_more(Form form, Bytes entry);

// The number of reports with an effect so far.
extern uint64_t effect_count;
// Takes the orders that come before an answer.
extern void (*obey)(const Order *order);

// The next order, valid until another is received. Ends the supervisor if the simulator has gone.
Order receive(void);
void leave_if_abandoned(void);

// refusals.c

#define TRY_OTHER_BACKEND "Try --backend process or docker."

// Ends the run, because the program needs what the simulator lacks. `format` completes the sentence "n1 ...".
_Noreturn void unsupported(const char *way_out, const char *format, ...) __attribute__((format(printf, 2, 3)));
// Lists for the run something that Linux could do, and that fails here with this errno. Returns the negated errno.
long refuse(int error, const char *format, ...) __attribute__((format(printf, 2, 3)));

// For the other files of this folder.
void flush_wire(void);
