// Checks one history with Porcupine. Its arguments and its output are those of measure.ts.
package main

import (
	"encoding/json"
	"math"
	"os"
	"runtime"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/anishathalye/porcupine"
)

// Values are positive, so 0 stands for null and false, and 1 also for true.
const noOutput = math.MinInt

type input struct {
	F, Key          string
	Value, Expected int
}

var register = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, given, output any) (bool, any) {
		in, out := given.(*input), output.(int)
		switch in.F {
		case "read", "get":
			return out == noOutput || out == state.(int), state
		case "cas":
			if state.(int) != in.Expected {
				return out != 1, state
			}
			return out != 0, in.Value
		}
		return true, in.Value
	},
	Hash: func(state any) uint64 { return uint64(state.(int)) },
}

var queue = porcupine.Model{
	Init: func() any { return []int{} },
	Step: func(state, given, output any) (bool, any) {
		values, in, out := state.([]int), given.(*input), output.(int)
		if in.F == "enqueue" {
			return true, append(slices.Clip(values), in.Value)
		}
		if len(values) == 0 {
			return out == noOutput || out == 0, state
		}
		return out == noOutput || out == values[0], values[1:]
	},
	Equal: func(left, right any) bool { return slices.Equal(left.([]int), right.([]int)) },
	Hash: func(state any) (hash uint64) {
		for _, value := range state.([]int) {
			hash = (hash ^ uint64(value)) * 1099511628211
		}
		return hash
	},
}

func byKey(history []porcupine.Operation) (partitions [][]porcupine.Operation) {
	ofKey := map[string][]porcupine.Operation{}
	for _, operation := range history {
		key := operation.Input.(*input).Key
		ofKey[key] = append(ofKey[key], operation)
	}
	for _, operations := range ofKey {
		partitions = append(partitions, operations)
	}
	return partitions
}

func read(file string) []porcupine.Operation {
	var operations []struct {
		Input  *input
		Output json.RawMessage
		Call   int64
		Return *int64
	}
	text, err := os.ReadFile(file)
	must(err)
	must(json.Unmarshal(text, &operations))
	words := map[string]int{"": noOutput, "null": 0, "false": 0, "true": 1}
	history := make([]porcupine.Operation, len(operations))
	for index, each := range operations {
		output, isWord := words[string(each.Output)]
		if !isWord {
			must(json.Unmarshal(each.Output, &output))
		}
		history[index] = porcupine.Operation{Input: each.Input, Output: output, Call: each.Call, Return: math.MaxInt64}
		if each.Return != nil {
			history[index].Return = *each.Return
		}
	}
	return history
}

func cpuMs() float64 {
	var usage syscall.Rusage
	must(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1e6
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	keyValue := register
	keyValue.Partition = byKey
	model := map[string]porcupine.Model{"register": register, "keyValue": keyValue, "queue": queue}[os.Args[1]]
	history := read(os.Args[2])
	timeoutMs, err := strconv.Atoi(os.Args[3])
	must(err)
	runtime.GC()
	beganMs := cpuMs()
	result := porcupine.CheckOperationsTimeout(model, history, time.Duration(timeoutMs)*time.Millisecond)
	endedMs := cpuMs()
	verdicts := map[porcupine.CheckResult]string{porcupine.Ok: "legal", porcupine.Illegal: "illegal", porcupine.Unknown: "unknown"}
	must(json.NewEncoder(os.Stdout).Encode(map[string]any{"verdict": verdicts[result], "checkMs": endedMs - beganMs, "processMs": endedMs}))
}
