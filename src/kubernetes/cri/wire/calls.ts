// The wire protocol between a kubelet and a remote machine, in place of upstream's CRI socket.
// Each call is POST /runtime/NAME or /os/NAME. Arguments and results are JSON, with bytes as {"$bytes": base64}.
// Byte-stream calls pass their arguments in the query parameter `with`. An error has a status of 400 or above and the
// body {reason, message}.

import { base64OfBytes, bytesOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { NodeOs } from '../node-os.ts';
import { type ContainerRuntime, RuntimeError, type RuntimeErrorReason } from '../runtime.ts';

/** Unary calls. */
export const runtimeCalls = [
  'version',
  'runPodSandbox',
  'stopPodSandbox',
  'removePodSandbox',
  'listPodSandboxes',
  'createContainer',
  'startContainer',
  'stopContainer',
  'removeContainer',
  'listContainers',
  'containerStatus',
  'updateContainerResources',
  'execSync',
  'imageStatus',
  'listImages',
  'removeImage',
  'imageFsInfo',
  'stats',
  'writableLayerBytes',
  'ioStats',
] as const satisfies readonly (keyof ContainerRuntime)[];

export const osCalls = [
  'info',
  'configureNetwork',
  'applyNftables',
  'volumePath',
  'writeVolume',
  'readFile',
  'removeVolumes',
  'hostPath',
  'prepareSubPath',
  'stageDisk',
  'unstageDisk',
  'growDisk',
  'setVolumeGroup',
  'probeHttp',
  'probeTcp',
  'probeGrpc',
  'run',
] as const satisfies readonly (keyof NodeOs)[];

export function encodeValue(value: unknown): string {
  return JSON.stringify(value, replaceBytes) ?? '';
}

/** Reads the original property, because a Buffer has already been through its toJSON. */
function replaceBytes(this: Record<string, unknown>, key: string, value: unknown): unknown {
  const original = this[key];
  return original instanceof Uint8Array ? { $bytes: base64OfBytes(original) } : value;
}

/** An empty text decodes to undefined. */
export function decodeValue(text: string): unknown {
  if (text === '') return undefined;
  return JSON.parse(text, (_, each) => (typeof each?.$bytes === 'string' ? bytesOfBase64(each.$bytes) : each));
}

interface WireError {
  reason?: RuntimeErrorReason;
  message: string;
}

export const toWireError = (error: unknown): WireError => ({
  ...(error instanceof RuntimeError ? { reason: error.reason } : {}),
  message: messageOf(error),
});

export const errorOf = ({ reason, message }: WireError): Error =>
  reason ? new RuntimeError(reason, message) : new Error(message);
