// Added to the package net. It replaces the functions that ../overlay.ts names.

package net

import (
	"context"
	"errors"
	"os"
	"strconv"
	"syscall"
	"time"
)

// Opening a path in this folder listens, connects, or asks the simulator.
const assayFolder = "/.assay/"

func socket(ctx context.Context, net string, family, sotype, proto int, ipv6only bool, laddr, raddr sockaddr, control func(context.Context, string, string, syscall.RawConn) error) (*netFD, error) {
	if family == syscall.AF_UNIX {
		// Go connects Unix sockets within the process, which is enough: a node has only one.
		return socketOfGo(ctx, net, family, sotype, proto, ipv6only, laddr, raddr, control)
	}
	if sotype != syscall.SOCK_STREAM {
		return nil, errors.New("Assay's simulator has only TCP")
	}
	remote, isDial := raddr.(*TCPAddr)
	address, _ := laddr.(*TCPAddr)
	call, path := "bind", "listen/"
	if isDial {
		address, call, path = remote, "connect", "connect/"+remote.IP.String()+"/"
	}
	sysfd, err := syscall.Open(assayFolder+path+strconv.Itoa(address.Port), syscall.O_RDWR, 0)
	if err != nil {
		return nil, os.NewSyscallError(call, err)
	}
	fd := newFD(net, sysfd)
	fd.family, fd.sotype = family, sotype
	if err = fd.init(); err == nil && control != nil {
		err = control(ctx, "tcp4", address.String(), &rawConn{fd: fd})
	}
	if err == nil && isDial {
		err = fd.assayAwaitConnection(ctx)
	}
	if err != nil {
		fd.Close()
		return nil, err
	}
	fd.assayLearnAddresses()
	if !isDial && address.IP != nil {
		fd.laddr.(*TCPAddr).IP = address.IP
	}
	return fd, nil
}

func (fd *netFD) assayAwaitConnection(ctx context.Context) error {
	stop := context.AfterFunc(ctx, func() { fd.pfd.SetWriteDeadline(aLongTimeAgo) })
	var outcome error
	err := fd.pfd.RawWrite(func(sysfd uintptr) bool {
		_, outcome = syscall.Write(int(sysfd), nil)
		return outcome != syscall.EAGAIN
	})
	if !stop() {
		return mapErr(ctx.Err())
	}
	if err != nil {
		return err
	}
	return os.NewSyscallError("connect", outcome)
}

func (ln *TCPListener) accept() (*TCPConn, error) {
	accepted, err := ln.acceptOfGo()
	if err == nil {
		accepted.fd.assayLearnAddresses()
	}
	return accepted, err
}

func (fd *netFD) assayLearnAddresses() {
	fd.setAddr(fd.assayAddress("local/"), fd.assayAddress("remote/"))
}

func (fd *netFD) assayAddress(end string) Addr {
	host, port, err := SplitHostPort(assayAsk(end + strconv.Itoa(fd.pfd.Sysfd)))
	if err != nil {
		return nil
	}
	number, _ := strconv.Atoi(port)
	return &TCPAddr{IP: ParseIP(host), Port: number}
}

func (r *Resolver) lookupHost(_ context.Context, host string) ([]string, error) {
	if address := assayAsk("address/" + host); address != "" {
		return []string{address}, nil
	}
	return nil, &DNSError{Err: errNoSuchHost.Error(), Name: host, IsNotFound: true}
}

func (r *Resolver) lookupIP(ctx context.Context, _, host string) ([]IPAddr, error) {
	addresses, err := r.lookupHost(ctx, host)
	if err != nil {
		return nil, err
	}
	return []IPAddr{{IP: ParseIP(addresses[0])}}, nil
}

func setKeepAlive(fd *netFD, isOn bool) error {
	if isOn {
		return fd.assayKeepAlive("on")
	}
	return fd.assayKeepAlive("off")
}

// As in Go, 0 is the default, and a negative value changes nothing.
func assaySetIdle(fd *netFD, idle time.Duration) error {
	if idle < 0 {
		return nil
	}
	if idle == 0 {
		idle = 15 * time.Second
	}
	return fd.assayKeepAlive(strconv.Itoa(int((idle + time.Second - 1) / time.Second)))
}

func (fd *netFD) assayKeepAlive(setting string) error {
	return fd.pfd.RawControl(func(sysfd uintptr) { assayAsk("keep-alive/" + strconv.Itoa(int(sysfd)) + "/" + setting) })
}

// Empty if there is no answer.
func assayAsk(path string) string {
	sysfd, err := syscall.Open(assayFolder+path, syscall.O_RDONLY, 0)
	if err != nil {
		return ""
	}
	defer syscall.Close(sysfd)
	var answer [64]byte
	length, _ := syscall.Read(sysfd, answer[:])
	return string(answer[:length])
}
