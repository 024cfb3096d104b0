package org.example.raft;

/** Stands for a consensus library. */
public interface Log {
  static void append() {}
}
