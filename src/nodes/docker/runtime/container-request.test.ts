import { expect, test } from 'vitest';
import { plainContainer } from '../../../kubernetes/cri/plain-config.ts';
import { exampleSandbox } from '../../../kubernetes/cri/testing/conformance-examples.ts';
import { containerRequest } from './container-request.ts';

test.each([
  [['NET_RAW', 'KILL'], ['cap_net_raw'], ['KILL']],
  [['ALL', 'KILL'], ['ALL'], ['KILL']],
  [['ALL'], ['KILL'], ['ALL']],
])('with add %j and drop %j, the engine adds only %j', (addCapabilities, dropCapabilities, added) => {
  const config = plainContainer('busybox', []);
  Object.assign(config.securityContext, { addCapabilities, dropCapabilities });
  const image = { name: 'busybox', user: '' };
  const context = { image, nodeName: 'node-1', sandboxId: 'sandbox', sandbox: exampleSandbox(1), files: '/files' };
  expect(containerRequest(config, context).HostConfig).toMatchObject({ CapAdd: added, CapDrop: dropCapabilities });
});
