import { expect, test } from 'vitest';
import type { Node } from '../../../kubernetes/api/generated/types.ts';
import type { NodeOs } from '../../../kubernetes/cri/node-os.ts';
import type { KubeletOptions } from '../../../kubernetes/kubelet/config.ts';
import { NodeNetwork } from '../../../kubernetes/kubelet/node/node-network.ts';
import { lacksPodNetwork } from './pod-network.ts';

test.each([false, true])(
  'a starting node lacks a network add-on only with disableDefaultCNI: %s',
  (disableDefaultCNI) => {
    const message = new NodeNetwork({} as NodeOs, { disableDefaultCNI } as KubeletOptions, () => {}).problem();
    const node = {
      spec: { podCIDR: '10.244.1.0/24' },
      status: { conditions: [{ type: 'Ready', status: 'False', message }] },
    };
    expect(lacksPodNetwork(node as Node)).toBe(disableDefaultCNI);
  },
);
