// Added to the package syscall. It replaces the functions that ../overlay.ts names.

package syscall

// As on Linux, "connection refused" begins with a small letter. Programs look for such texts.
func (e Errno) Error() string {
	text := []byte(e.ErrorOfGo())
	if len(text) > 1 && 'A' <= text[0] && text[0] <= 'Z' && text[1] >= 'a' {
		text[0] += 'a' - 'A'
	}
	return string(text)
}

// os.Hostname asks this.
func Sysctl(key string) (string, error) {
	if name, isSet := Getenv("HOSTNAME"); isSet && key == "kern.hostname" {
		return name, nil
	}
	return SysctlOfGo(key)
}
