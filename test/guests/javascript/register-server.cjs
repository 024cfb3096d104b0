#!/usr/bin/env node
// A register on the first node. The others pass requests on to it over TCP. Usage: register-server.cjs FIRST [--no-sync]
const fs = require('node:fs');
const http = require('node:http');
const net = require('node:net');
const { hostname } = require('node:os');
const { createInterface } = require('node:readline');

const [first, flag] = process.argv.slice(2);
const journal = fs.openSync('journal', 'a+');
fs.fsyncSync(fs.openSync('.'));
const values = new Map();
for (const [, key, value] of fs.readFileSync('journal', 'utf8').matchAll(/<(\w+)=(\d+)>/g))
  values.set(key, Number(value));
fs.fsyncSync(journal);

function execute({ key, value }) {
  if (value === undefined) return values.get(key) ?? null;
  fs.writeSync(journal, `<${key}=${value}>`);
  if (flag !== '--no-sync') fs.fsyncSync(journal);
  values.set(key, value);
  return value;
}

function passOn(order) {
  return new Promise((resolve, reject) => {
    const socket = net.connect(7000, first).on('error', reject).on('close', reject);
    socket.setTimeout(500, () => socket.destroy()).write(`${JSON.stringify(order)}\n`);
    createInterface({ input: socket })
      .on('error', reject)
      .once('line', (line) => {
        resolve(JSON.parse(line));
        socket.end();
      });
  });
}

net
  .createServer((socket) => {
    socket.on('error', () => {});
    createInterface({ input: socket })
      .on('error', () => {})
      .on('line', (line) => socket.write(`${execute(JSON.parse(line))}\n`));
  })
  .listen(7000);

http
  .createServer(async (request, response) => {
    const [, key, value] = request.url.split('/');
    const order = { key, value: value && Number(value) };
    response.setHeader('content-type', 'application/json');
    try {
      response.end(JSON.stringify({ value: hostname() === first ? execute(order) : await passOn(order) }));
    } catch {
      response.writeHead(504).end();
    }
  })
  .listen(8080, () => console.log(new Date(), 'listening', crypto.randomUUID()));
