// Istio's tasks assume that the working directory is an unpacked release.

import type { KubectlIo } from '../io.ts';

const istioSample = /^samples\/(bookinfo|httpbin|curl|sleep|helloworld|tcp-echo)(\/|$)/;
const release = 'https://raw.githubusercontent.com/istio/istio/release-1.30';

/** If a missing file is one of Istio's samples, tells how to get it. */
export function suggestSampleSource(io: KubectlIo, name: string): void {
  const path = name.replace(/^\.\//, '');
  if (!istioSample.test(path)) return;
  const alternative = path.endsWith('.yaml') ? `, or use the URL ${release}/${path}` : '.';
  io.hint?.(
    `Istio's sample files are not bundled. Drop the samples folder of an Istio release on the editor${alternative}`,
  );
}
