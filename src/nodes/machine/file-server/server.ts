// The file server of shared volumes. Nodes relay their kernels' 9P requests to it, one at a time for each mount:
//
//   POST /?disk=NAME&node=NAME&bytes=CAPACITY&id=ID   a 9P request, or no body to renew the node's lease
//   DELETE /?disk=NAME&node=NAME                      the node has unmounted the volume
//
// Invariants: a volume's requests run one at a time; a change is durable before its reply; a request that is repeated
// with the same ID gets the same reply and is not executed again; no request waits for another node.

import type { Env, Running } from '../../../base/env/env.ts';
import { hasErrorName } from '../../../base/env/indexeddb-connection.ts';
import { FileError as TreeError } from '../../../base/files/file-system.ts';
import { Serial } from '../../../base/lib/async/serial.ts';
import { StreamReader } from '../../../base/lib/async/stream-reader.ts';
import { concat } from '../../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { bufferedResponse } from '../../../base/lib/http/buffered-http.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import { fileServerHost } from './address.ts';
import { Locks } from './locks.ts';
import { requestTypes, Session, type SessionVolume } from './session.ts';
import { Volume } from './volume.ts';
import { FieldReader, FileError, readMessage, u8, u16, u32 } from './wire.ts';

const errorType = 7;
const headSize = 7;
const requestNames = new Map(
  Object.entries(requestTypes).map(([name, type]) => [type, name as keyof typeof requestTypes]),
);

interface Mount {
  session: Session;
  last?: { id: string; reply: Uint8Array<ArrayBuffer> };
}

/** A volume, which is open while some node has it mounted. */
class Share {
  readonly work = new Serial();
  readonly #open: () => Promise<Volume>;
  readonly #locks = new Locks();
  readonly #mounts = new Map<string, Mount>();
  #volume: Volume | undefined;

  constructor(open: () => Promise<Volume>) {
    this.#open = open;
  }

  async request(node: string, bytes: number, id: string, message: Uint8Array): Promise<Uint8Array<ArrayBuffer>> {
    this.#volume ??= await this.#open();
    const volume = this.#volume;
    // Only one node learns of an expansion, so the largest capacity that any node reports applies.
    volume.capacity = Math.max(volume.capacity, bytes);
    const mount = getOrInsert(this.#mounts, node, () => ({ session: new Session(volume, this.#locks) }));
    mount.session.lastSeen = volume.leaseTime();
    if (message.length === 0) return new Uint8Array();
    if (mount.last?.id !== id) mount.last = { id, reply: await execute(volume, mount.session, message) };
    return mount.last.reply.slice();
  }

  async unmount(node: string): Promise<undefined> {
    const volume = this.#volume;
    this.#mounts.get(node)?.session.end();
    this.#mounts.delete(node);
    await volume?.commit();
    if (this.#mounts.size > 0) return;
    this.#volume = undefined;
    await volume?.close();
  }
}

function asFileError(error: unknown): FileError {
  if (error instanceof FileError) return error;
  if (error instanceof TreeError) return new FileError(error.code);
  const isFull = hasErrorName(error, ['QuotaExceededError']);
  return new FileError(isFull ? 'ENOSPC' : 'EIO');
}

async function execute(volume: SessionVolume, session: Session, message: Uint8Array): Promise<Uint8Array<ArrayBuffer>> {
  const input = new FieldReader(message);
  input.int(4); // size
  const type = input.int(1);
  const tag = input.int(2);
  const reply = (replyType: number, fields: Uint8Array[]) => {
    const size = fields.reduce((sum, { length }) => sum + length, headSize);
    return concat([u32(size), u8(replyType), u16(tag), ...fields]);
  };
  try {
    const name = requestNames.get(type);
    if (!name) throw new FileError('EOPNOTSUPP');
    const fields = await session[name](input);
    await volume.commit();
    return reply(type + 1, fields);
  } catch (error) {
    const { errno } = asFileError(error);
    return reply(errorType, [u32(errno)]);
  }
}

/** Serves one mount on a byte stream, as a bind mount of the terminal's files needs, until the stream ends. */
export async function serveStream(volume: SessionVolume, { readable, writable }: Duplex): Promise<void> {
  const session = new Session(volume, new Locks());
  const input = new StreamReader(readable);
  const output = writable.getWriter();
  for (let request = await readMessage(input); request; request = await readMessage(input))
    await output.write(await execute(volume, session, request));
  await output.close();
}

/** Responds with 500 and the reason if a volume cannot be opened. */
export function startFileServer({ blocks, clock, network }: Pick<Env, 'blocks' | 'clock' | 'network'>): Running {
  const shares = new Map<string, Share>();
  async function open(disk: string): Promise<Volume> {
    const device = await blocks.open(disk);
    return Volume.open(device, clock).catch(async (error: unknown) => {
      await device.close();
      throw error;
    });
  }
  const server = network.serve(fileServerHost, async (request) => {
    const { disk = '', node = '', bytes = 0, id = '' } = Object.fromEntries(new URL(request.url).searchParams);
    const share = getOrInsert(shares, disk, () => new Share(() => open(disk)));
    const message = new Uint8Array(await request.arrayBuffer());
    try {
      const reply = await share.work.run(async () =>
        request.method === 'DELETE' ? share.unmount(node) : share.request(node, Number(bytes), id, message),
      );
      return bufferedResponse(reply ?? '', { headers: {} });
    } catch (error) {
      return new Response(messageOf(error), { status: 500 });
    }
  });
  return { stop: async () => server.close() };
}
