// Functions that share a name, or whose name is hard to spell.
#include <cstdio>
#include <string>
#include <vector>

#define APART __attribute__((noinline))

namespace kv {
struct Store {
  int total;
  APART Store(int start) : total(start) {}
  APART void put(int value) { total += printf("%d", value); }
  APART void put(const std::string& key, int value) { total += printf("%s%d", key.c_str(), value); }
  APART void put(const std::vector<int>& values) { total += printf("%zu", values.size()); }
  APART int& get() { return total += puts("get"); }
  APART int get() const { return total + puts("const"); }
  APART std::string label() { return std::to_string(total); }
  APART bool operator<(const Store& other) { return total < other.total + puts("less"); }
  APART void operator()(int value) { total -= printf("%x", value); }
};

template <class Key, class Value>
struct Table {
  APART void insert(Key, Value) { printf("%zu %zu", sizeof(Key), sizeof(Value)); }
};

template <class T>
APART T twice(T value) {
  return value + value + puts("twice");
}
}  // namespace kv

namespace {
struct Reader {
  void run() { puts("read"); }
};
struct Writer {
  void run() { puts("write"); }
};
}  // namespace

APART static void flush(int count) { printf("%o", count); }
APART static void flush(const char* text) { printf("%s!", text); }

int main(int count, char** words) {
  kv::Store store(count);
  store.put(count);
  store.put(store.label(), store.get());
  store.put(std::vector<int>(count));
  store(static_cast<const kv::Store&>(store).get());
  kv::Table<int, long>().insert(count, kv::twice<long>(count));
  kv::Table<std::string, int>().insert(words[0], kv::twice(count));
  Reader().run();
  Writer().run();
  flush(count);
  flush(words[0]);
  return store < store;
}
