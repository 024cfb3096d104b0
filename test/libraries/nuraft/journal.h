// The node's only file: records with checksums, which are never deleted.
#pragma once

#include "../node/node.h"

#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <functional>
#include <string>
#include <unistd.h>

class Journal {
public:
  enum Kind : uint32_t { ENTRY, COMPACTION, STATE, CONFIG, SNAPSHOT, SNAPSHOT_PART };

  // Passes each stored record to `replay`, and drops a torn one at the end.
  void open(const std::function<void(Kind, uint64_t index, const std::string &bytes)> &replay) {
    file = ::open("/assay/data/journal", O_RDWR | O_CREAT | O_APPEND, 0644);
    require(file >= 0, "open the journal");
    std::string all(lseek(file, 0, SEEK_END), 0);
    require(pread(file, all.data(), all.size(), 0) == ssize_t(all.size()), "read the journal");
    size_t end = 0;
    for (Header header; all.copy((char *)&header, sizeof header, end) == sizeof header;) {
      std::string bytes = all.substr(end + sizeof header, header.size);
      if (bytes.size() != header.size || header.checksum != checksum(header.kind, header.index, bytes)) break;
      replay(header.kind, header.index, bytes);
      end += sizeof header + header.size;
    }
    require(ftruncate(file, end) == 0, "truncate the journal");
    sync();
    int folder = ::open("/assay/data", O_RDONLY);
    require(fsync(folder) == 0, "sync the journal's folder");
    close(folder);
  }

  void write(Kind kind, uint64_t index, const std::string &bytes = "") {
    Header header{kind, uint32_t(bytes.size()), index, checksum(kind, index, bytes)};
    std::string record = std::string((char *)&header, sizeof header) + bytes;
    require(::write(file, record.data(), record.size()) == ssize_t(record.size()), "write the journal");
  }

  void sync() {
    struct sync begun = begin_sync();
    bool is_synced = fdatasync(file) == 0;
    if (!is_synced) write_again();
    require(is_synced, "sync the journal");
    record_sync(begun);
  }

private:
  struct Header {
    Kind kind;
    uint32_t size;
    uint64_t index, checksum;
  };
  int file = -1;

  // After a failed sync, no later one would write the bytes that the next process can still read.
  static void write_again() {
    int error = errno, again = ::open("/assay/data/journal", O_RDWR);
    std::string all(std::max(lseek(again, 0, SEEK_END), off_t(0)), 0);
    if (pread(again, all.data(), all.size(), 0) == ssize_t(all.size())) (void)!pwrite(again, all.data(), all.size(), 0);
    errno = error;
  }

  static uint64_t checksum(Kind kind, uint64_t index, const std::string &bytes) {
    return std::hash<std::string>()(bytes) ^ (index << 8) ^ kind;
  }

  // NuRaft's interfaces cannot report a failed write. `exit` would destroy objects that other threads still use.
  static void require(bool succeeded, const char *what) {
    if (succeeded) return;
    perror(what);
    _exit(1);
  }
};
