// Carries a Docker node's DockerControl over the wire protocol (calls.ts), as POST /control/NAME.

import type { Handler } from '../../../base/env/network.ts';
import { bufferedResponse } from '../../../base/lib/http/buffered-http.ts';
import type { DockerControl } from '../docker-control.ts';
import { decodeValue, encodeValue, errorOf, toWireError } from './calls.ts';
import { pipe } from './processes.ts';

export const controlPrefix = '/control/';

/** The session's bytes are the bodies of the request and the response. */
const agentPath = `${controlPrefix}openAgent`;

const controlCalls = [
  'setFrozen',
  'setImpaired',
  'setCutFromApiServer',
  'powerOff',
  'publishPorts',
  'hostedContainers',
  'redirect',
  'listDataVolumes',
  'createDisk',
  'removeDisk',
] as const satisfies readonly (keyof DockerControl)[];

export function serveControl(control: DockerControl): Handler {
  return async (request) => {
    const { pathname } = new URL(request.url);
    const name = controlCalls.find((each) => pathname === controlPrefix + each);
    try {
      if (pathname === agentPath && request.body) {
        const { readable, writable } = await control.openAgent();
        request.body.pipeTo(writable).catch(() => {}); // either side may end the session
        return new Response(readable);
      }
      if (!name) return Response.json({ message: `unknown method ${pathname}` }, { status: 404 });
      const result = await Reflect.apply(control[name], control, decodeValue(await request.text()) as unknown[]);
      return bufferedResponse(encodeValue(result), { headers: {} });
    } catch (error) {
      return Response.json(toWireError(error), { status: 400 });
    }
  };
}

export function remoteControl(fetch: (path: string, init: RequestInit) => Promise<Response>): DockerControl {
  const request = async (path: string, init: RequestInit) => {
    const response = await fetch(path, { method: 'POST', ...init });
    if (!response.ok) throw errorOf(await response.json());
    return response;
  };
  const call = async (name: string, args: unknown[]) => {
    return decodeValue(await (await request(controlPrefix + name, { body: encodeValue(args) })).text());
  };
  const calls: object = Object.fromEntries(
    controlCalls.map((name) => [name, (...args: unknown[]) => call(name, args)]),
  );
  return {
    ...(calls as Pick<DockerControl, (typeof controlCalls)[number]>),
    async openAgent() {
      const { readable, writable } = pipe();
      const { body } = await request(agentPath, { body: readable, duplex: 'half' } as RequestInit);
      return { readable: body as ReadableStream<Uint8Array>, writable };
    },
  };
}
