// Implements the subset of the Toxiproxy API that Sarama's tests use: disabling and enabling proxies, delaying
// responses, and resetting connections.
//   node proxies.mjs API-PORT NAME=LISTEN-PORT:TARGET-PORT…      all on 127.0.0.1
import http from 'node:http'
import net from 'node:net'

class Proxy {
  enabled = false
  toxics = []
  connections = new Set()
  server = net.createServer((client) => this.connect(client))

  constructor(name, listen, target) {
    Object.assign(this, { name, listen, target })
  }

  describe() {
    return {
      name: this.name,
      listen: `127.0.0.1:${this.listen}`,
      upstream: `127.0.0.1:${this.target}`,
      enabled: this.enabled,
      toxics: this.toxics,
    }
  }

  async enable(enabled) {
    if (enabled === this.enabled) return
    this.enabled = enabled
    if (enabled) {
      await new Promise((listening) => this.server.listen(this.listen, '127.0.0.1', listening))
    } else {
      const closed = new Promise((done) => this.server.close(done))
      for (const socket of this.connections) socket.destroy()
      await closed
    }
  }

  add(toxic) {
    this.toxics.push(toxic)
    if (toxic.type === 'reset_peer') for (const socket of this.connections) socket.resetAndDestroy()
  }

  connect(client) {
    const broker = net.connect(this.target, '127.0.0.1')
    for (const [socket, other] of [[client, broker], [broker, client]]) {
      socket.setNoDelay(true)
      this.connections.add(socket)
      socket.on('error', () => {})
      socket.on('close', () => {
        this.connections.delete(socket)
        other.destroy()
      })
    }
    client.pipe(broker)
    // Each chunk is delayed separately, which preserves the order.
    broker.on('data', (piece) => {
      const delay = this.toxics.find((toxic) => toxic.type === 'latency')?.attributes.latency ?? 0
      if (this.toxics.some((toxic) => toxic.type === 'reset_peer')) client.resetAndDestroy()
      else if (delay > 0) setTimeout(() => client.write(piece), delay + 1) // timers may fire slightly early
      else if (!client.write(piece)) {
        broker.pause()
        client.once('drain', () => broker.resume())
      }
    })
    broker.on('end', () => client.end())
  }
}

const [api, ...wanted] = process.argv.slice(2)
const proxies = new Map()
for (const each of wanted) {
  const [, name, listen, target] = each.match(/^(.+)=(\d+):(\d+)$/)
  const proxy = new Proxy(name, Number(listen), Number(target))
  proxies.set(name, proxy)
  await proxy.enable(true)
}

async function handle(method, path, body) {
  const [, kind, name, toxics] = path.split('/')
  if (method === 'POST' && kind === 'reset') {
    for (const proxy of proxies.values()) {
      proxy.toxics = []
      await proxy.enable(true)
    }
    return [204]
  }
  const proxy = kind === 'proxies' && proxies.get(name)
  if (!proxy) return [404, { error: `no proxy ${name}` }]
  if (method === 'POST' && toxics) {
    proxy.add(body)
    return [200, body]
  }
  if (method === 'POST') await proxy.enable(body.enabled)
  return [200, proxy.describe()]
}

http
  .createServer(async (request, response) => {
    let text = ''
    for await (const piece of request) text += piece
    const [status, body] = await handle(request.method, request.url, text ? JSON.parse(text) : {})
    response.writeHead(status, { 'content-type': 'application/json' })
    response.end(body && JSON.stringify(body))
  })
  .listen(Number(api), '127.0.0.1', () => console.log('ready'))
