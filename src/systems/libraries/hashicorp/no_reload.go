//go:build !reload

package main

import (
	"errors"

	"github.com/hashicorp/raft"
)

func reload(*raft.Raft) error { return errors.New("this release has no ReloadConfig") }
