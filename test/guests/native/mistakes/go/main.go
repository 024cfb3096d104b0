// Usage: mistakes WHAT SERVER...
// It makes mistakes that it survives, and then becomes the server.
package main

import (
	"encoding/json"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime/debug"
	"syscall"
)

var votes, terms map[string]int

func serve(_ http.ResponseWriter, request *http.Request) {
	if request.URL.Path == "/vote" {
		votes["n1"]++
	}
	terms["n1"]++
}

func recovering(writer http.ResponseWriter, request *http.Request) {
	defer func() {
		log.Printf("request failed: %v\n%s", recover(), debug.Stack())
	}()
	serve(writer, request)
}

// jsonLog writes what slog's JSON handler would, which Go has only from 1.21.
type jsonLog struct{}

func (jsonLog) Write(text []byte) (int, error) {
	return len(text), json.NewEncoder(os.Stderr).Encode(map[string]string{"level": "INFO", "msg": string(text)})
}

func main() {
	handler := serve
	switch os.Args[1] {
	case "caller":
		log.SetFlags(log.LstdFlags | log.Lshortfile)
	case "prefix":
		log.SetPrefix("[n1] ")
	case "json":
		log.SetFlags(0)
		log.SetOutput(jsonLog{})
	case "file":
		file, err := os.Create("/assay/data/server.log")
		if err != nil {
			log.Fatal(err)
		}
		log.SetOutput(file)
	case "recover":
		handler = recovering
	}
	server := httptest.NewServer(http.HandlerFunc(handler))
	for _, path := range []string{"/vote", "/term"} {
		if response, err := http.Get(server.URL + path); err == nil {
			response.Body.Close()
		}
	}
	log.Fatal(syscall.Exec(os.Args[2], os.Args[2:], os.Environ()))
}
