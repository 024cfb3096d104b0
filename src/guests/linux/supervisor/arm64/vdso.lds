LINUX_2.6.39 { global: __kernel_clock_gettime; __kernel_gettimeofday; local: *; };
