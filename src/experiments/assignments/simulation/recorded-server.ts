import { Recording } from '../recording.ts';
import { type Server, type ServerOptions, startServer } from './server.ts';

/** Starts a server and, if `record` is set, a recording that begins once the server is up. */
export async function startRecordedServer(
  seed: number,
  record: boolean,
  options?: ServerOptions,
): Promise<{ server: Server; recording: Recording | undefined }> {
  let recording: Recording | undefined;
  const server = await startServer(seed, {
    ...options,
    openTrace(clock) {
      if (record) recording = new Recording(clock);
      return recording?.traceOf('kube-apiserver-1');
    },
  });
  recording?.begin();
  return { server, recording };
}
