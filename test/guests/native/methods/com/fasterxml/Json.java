package com.fasterxml;

/** Stands for a library that does not count. */
public interface Json {
  static String of(boolean value) {
    return String.valueOf(value);
  }
}
