package main

import (
	"encoding/json"
	"os"
)

type fields = map[string]any

// Without the variable there is no such file, and writes to it do nothing.
var traceFile, _ = os.OpenFile(os.Getenv("ASSAY_TRACE"), os.O_WRONLY|os.O_APPEND, 0)

// trace records a step. Call it under the node's lock, before anything that follows from the step leaves the node.
func trace(name string, step fields) {
	step["name"] = name
	line, _ := json.Marshal(step)
	traceFile.Write(append(line, '\n'))
}
