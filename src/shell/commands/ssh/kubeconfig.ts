// The kubeconfig that API clients use on a node of a kubeadm-style cluster.

import { PlainError } from '../../../base/command/errors.ts';
import { advertiseAddress } from '../../../cluster/config/pki.ts';
import type { KubectlIo } from '../../../tools/kubectl/io.ts';
import type { CommandContext } from '../../command.ts';

const urlWithPort = /^https?:\/\/(?<address>[^/]+:(?<port>\d+))/;

function checkServer(server: string): void {
  const { address, port } = urlWithPort.exec(server)?.groups ?? {};
  if (port && Number(port) !== advertiseAddress.port)
    throw new PlainError(
      `The connection to the server ${address} was refused - did you specify the right host or port?`,
    );
}

/** Where ~/.kube/config is missing, as on workers, clients fall back to the terminal's kubeconfig. */
export function kubeconfigOf({ io, state }: CommandContext): Pick<KubectlIo, 'kubeconfig' | 'checkServer'> {
  const kubeconfig = state.environment()['KUBECONFIG'];
  if (!io.node || !io.cluster?.config.kubeadm) return { kubeconfig };
  return { kubeconfig: kubeconfig || `${state.home}/.kube/config`, checkServer };
}
