// A client for Assay. It reads a request from each line of stdin, and prints an answer for each.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"time"
)

type Request struct {
	ID        int             `json:"id"`
	Client    string          `json:"client"`
	TimeoutMs int             `json:"timeoutMs"`
	Nodes     []string        `json:"nodes"` // host:port, in the order in which to try them
	F         string          `json:"f"`
	Key       string          `json:"key"`
	Value     json.RawMessage `json:"value"`
	Close     string          `json:"close"`
}

type Answer struct {
	ID    int             `json:"id"`
	Type  string          `json:"type"`
	Value json.RawMessage `json:"value,omitempty"`
	Error string          `json:"error,omitempty"`
	Node  string          `json:"node,omitempty"`
}

// Client performs one operation at a time. TODO: keep your library's connection here, and call it.
type Client struct{ http http.Client }

// Perform returns "fail" only if the operation definitely had no effect.
func (c *Client) Perform(ctx context.Context, r Request) Answer {
	operation, _ := json.Marshal(map[string]any{"f": r.F, "key": r.Key, "value": r.Value})
	method, path := "POST", "/"
	// Assay sends these only if the adapter lists them in client.answers.
	switch r.F {
	case "status": // The answer's value is like {"role":"leader","term":3,"commitIndex":41}.
		method, path, operation = "GET", "/status", nil
	case "changeMembership", "transferLeadership": // Key is the node. A change has a value like {"change":"remove"}.
		path = "/admin"
	}
	answer := Answer{Type: "fail", Error: "no node was reached"}
	for _, node := range r.Nodes {
		status, body, err := c.send(ctx, method, "http://"+node+path, operation)
		var failed *net.OpError
		switch {
		case errors.As(err, &failed) && failed.Op == "dial":
		case err != nil:
			return Answer{Type: "unknown", Node: node, Error: err.Error()}
		case status == 200 && (r.F == "read" || r.F == "status"):
			return Answer{Type: "ok", Node: node, Value: body}
		case status == 200:
			return Answer{Type: "ok", Node: node}
		case status == 409:
			return Answer{Type: "fail", Node: node, Error: "cas-mismatch"}
		case status == 503:
			answer = Answer{Type: "fail", Node: node, Error: "refused"}
		default:
			return Answer{Type: "unknown", Node: node, Error: http.StatusText(status)}
		}
	}
	return answer
}

func (c *Client) send(ctx context.Context, method, url string, body []byte) (int, []byte, error) {
	request, _ := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	response, err := c.http.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	body, err = io.ReadAll(response.Body)
	return response.StatusCode, body, err
}

// Close may be called while an operation that has timed out is still running.
func (c *Client) Close() { c.http.CloseIdleConnections() }

func main() {
	// A logger prevents the output of goroutines from interleaving.
	stdout, stdin := log.New(os.Stdout, "", 0), json.NewDecoder(os.Stdin)
	clients := map[string]*Client{}
	stdout.Print(`{"type":"ready"}`)
	for stdin.More() {
		var r Request
		if err := stdin.Decode(&r); err != nil {
			log.Fatal(err)
		}
		if r.Close != "" {
			go clients[r.Close].Close()
			delete(clients, r.Close)
			continue
		}
		if clients[r.Client] == nil {
			clients[r.Client] = &Client{http.Client{Transport: &http.Transport{}}}
		}
		go func(client *Client) {
			ctx, cancel := context.WithTimeout(context.Background(), time.Duration(r.TimeoutMs)*time.Millisecond)
			defer cancel()
			answer := client.Perform(ctx, r)
			answer.ID = r.ID
			line, err := json.Marshal(answer)
			if err != nil {
				log.Fatal(err)
			}
			stdout.Printf("%s", line)
		}(clients[r.Client])
	}
}
