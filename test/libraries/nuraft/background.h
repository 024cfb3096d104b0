// Threads for work that blocks. They are used again, because starting one is costly in the simulator.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>

class Background {
public:
  // The job never waits for another one to end.
  void run(std::function<void()> job) {
    std::unique_lock guard(lock);
    jobs.push_back(std::move(job));
    bool is_short_of_threads = jobs.size() > idle;
    if (is_short_of_threads) idle++;
    guard.unlock();
    if (is_short_of_threads) std::thread([this] { work(); }).detach();
    else has_jobs.notify_one();
  }

private:
  std::mutex lock;
  std::condition_variable has_jobs;
  std::deque<std::function<void()>> jobs;
  size_t idle = 0;

  void work() {
    for (std::unique_lock guard(lock);; idle++) {
      has_jobs.wait(guard, [this] { return !jobs.empty(); });
      std::function<void()> job = std::move(jobs.front());
      jobs.pop_front();
      idle--;
      guard.unlock();
      job();
      guard.lock();
    }
  }
};

// It is never destroyed, because its threads never end.
inline Background &background = *new Background;
