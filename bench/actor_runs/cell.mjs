// The method `set` of cell.cpp as a virtual object of Restate. The argument is the port.
import { createServer } from 'node:http2';
import { createRequire } from 'node:module';

const restate = createRequire(import.meta.url)('@restatedev/restate-sdk');

async function set(context, value) {
  const calls = ((await context.get('state'))?.calls ?? 0) + 1;
  context.set('state', { calls, value });
  return calls;
}

const services = [restate.object({ name: 'cell', handlers: { set } })];
createServer(restate.createEndpointHandler({ services })).listen(Number(process.argv[2]), '127.0.0.1');
