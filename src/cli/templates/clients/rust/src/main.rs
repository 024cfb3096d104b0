//! A client for Assay. It reads a request from each line of stdin, and prints an answer for each.

use serde_json::{json, Value};
use std::collections::HashMap;
use std::error::Error;
use std::io::{self, Read, Write};
use std::net::{TcpStream, ToSocketAddrs};
use std::sync::mpsc::{self, Sender};
use std::thread;
use std::time::{Duration, Instant};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

/// Performs one operation at a time. TODO: keep your library's connection here, and call it.
struct Client;

impl Client {
    /// Returns "fail" only if the operation definitely had no effect. An error means "unknown".
    fn perform(&mut self, request: &Value) -> Result<Value> {
        let timeout_ms = request["timeoutMs"].as_u64().ok_or("no timeout")?;
        let deadline = Instant::now() + Duration::from_millis(timeout_ms);
        let f = request["f"].as_str().ok_or("no operation")?;
        let operation = json!({"f": f, "key": request["key"], "value": request["value"]});
        let (route, body) = match f {
            // Assay sends these only if the adapter lists them in `client.answers`.
            // The value of a status is like {"role": "leader", "term": 3, "commitIndex": 41}.
            "status" => ("GET /status", String::new()),
            // `key` is the node. A change has a value like {"change": "remove"}.
            "changeMembership" | "transferLeadership" => ("POST /admin", operation.to_string()),
            _ => ("POST /", operation.to_string()),
        };
        let nodes = request["nodes"].as_array().ok_or("no nodes")?;
        let mut answer = json!({"type": "fail", "error": "no node was reached"});
        for node in nodes.iter().filter_map(Value::as_str) {
            let Ok(stream) = connect(node, deadline) else {
                continue;
            };
            let (status, text) = exchange(stream, route, &body)?;
            answer = match status {
                200 if matches!(f, "read" | "status") => {
                    json!({"type": "ok", "value": serde_json::from_str::<Value>(&text)?})
                }
                200 => json!({"type": "ok"}),
                409 => json!({"type": "fail", "error": "cas-mismatch"}),
                503 => json!({"type": "fail", "error": "refused"}),
                _ => json!({"type": "unknown", "error": format!("status {status}")}),
            };
            answer["node"] = node.into();
            if status != 503 {
                break;
            }
        }
        Ok(answer)
    }
}

fn connect(node: &str, deadline: Instant) -> Result<TcpStream> {
    let left = || deadline.saturating_duration_since(Instant::now());
    let address = node.to_socket_addrs()?.next().ok_or("no address")?;
    let stream = TcpStream::connect_timeout(&address, left())?;
    stream.set_read_timeout(Some(left()))?;
    Ok(stream)
}

/// Returns the status and the body of the response. In HTTP/1.0, it ends with the connection.
fn exchange(mut stream: TcpStream, route: &str, body: &str) -> Result<(u16, String)> {
    let length = body.len();
    let request = format!("{route} HTTP/1.0\r\nContent-Length: {length}\r\n\r\n{body}");
    stream.write_all(request.as_bytes())?;
    let mut response = String::new();
    stream.read_to_string(&mut response)?;
    let (head, text) = response.split_once("\r\n\r\n").ok_or("no response")?;
    let status = head.split(' ').nth(1).ok_or("no status")?.parse()?;
    Ok((status, text.to_owned()))
}

/// Starts the thread of one client. The client is dropped after its sender.
fn start_client() -> Sender<Value> {
    let (sender, requests) = mpsc::channel::<Value>();
    thread::spawn(move || {
        let mut client = Client;
        for request in requests {
            let mut answer = client
                .perform(&request)
                .unwrap_or_else(|error| json!({"type": "unknown", "error": error.to_string()}));
            answer["id"] = request["id"].clone();
            // This locks stdout, so the output of threads does not interleave.
            println!("{answer}");
        }
    });
    sender
}

fn main() -> Result<()> {
    let mut clients = HashMap::new();
    println!("{}", json!({"type": "ready"}));
    for line in io::stdin().lines() {
        let request: Value = serde_json::from_str(&line?)?;
        if let Some(name) = request["close"].as_str() {
            clients.remove(name);
            continue;
        }
        let name = request["client"].as_str().ok_or("no client")?.to_owned();
        let client = clients.entry(name).or_insert_with(start_client);
        client.send(request)?;
    }
    Ok(())
}
