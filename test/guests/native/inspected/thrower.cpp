// Ends by an exception that nobody catches.
#include <vector>

namespace raft {
template <class Entry> __attribute__((noinline)) Entry entry_at(const std::vector<Entry> &log, int index) {
  return log.at(index); // line of at
}
}

int main(int count, char **) {
  return raft::entry_at(std::vector<int>(1), count + 1) + 1; // line of main
}
