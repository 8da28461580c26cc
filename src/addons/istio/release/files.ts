// The files that stand in for an Istio release in a scenario.

import { toYaml } from '../../../lib/encoding/yaml.ts';
import { launcherOf, placeholderFor } from '../../installer.ts';
import { version } from '../images.ts';
import { completionScript, legacySidecarsMark, profiles } from './names.ts';
import { samples } from './samples.ts';

export const istioctlOf = (release: string): string =>
  launcherOf('istioctl') + (Number(/^1\.(\d+)/.exec(release)?.[1]) < 27 ? legacySidecarsMark : '');

export const sampleText = (path: string): string | undefined =>
  Object.hasOwn(samples, path) ? samples[path]?.map(toYaml).join('---\n') : undefined;

const archiveUrl = (name: string) =>
  `https://github.com/istio/istio/releases/download/$version/${name}-$version-linux-amd64.tar.gz`;

/** Like the real scripts, these unpack the release into the working directory, or istioctl into the home directory. */
export const downloadScript = (onlyIstioctl: boolean): string => `#!/bin/sh
set -e
version=\${ISTIO_VERSION:-${version}}
${onlyIstioctl ? 'mkdir -p "$HOME/.istioctl/bin"\ncd "$HOME/.istioctl/bin"' : ''}
curl -fsSL "${archiveUrl(onlyIstioctl ? 'istioctl' : 'istio')}" | tar -xzf -
echo "istioctl is in $PWD${onlyIstioctl ? '' : '/istio-$version/bin'}"
`;

/** `addons` are the manifests in samples/addons. Other rows of the table decide what applying them does. */
export function releaseFiles(release: string, addons: string[]): Record<string, string> {
  const files = [
    ['bin/istioctl', istioctlOf(release)],
    ['tools/istioctl.bash', completionScript],
    ['tools/_istioctl', completionScript],
    ...profiles.map((profile) => [
      `manifests/profiles/${profile}.yaml`,
      toYaml({ apiVersion: 'install.istio.io/v1alpha1', kind: 'IstioOperator', spec: { profile } }),
    ]),
    ...Object.keys(samples).map((path) => [`samples/${path}`, sampleText(path)]),
    ...addons.map((name) => `samples/addons/${name}.yaml`).map((path) => [path, placeholderFor(path)]),
  ];
  return Object.fromEntries(files.map(([path, text]) => [`istio-${release}/${path}`, text ?? '']));
}
