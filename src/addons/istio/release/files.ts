// The files that stand in for an Istio release in a scenario.

import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { launcherOf, placeholderFor } from '../../installer.ts';
import { version } from '../images.ts';
import { completionScript, legacySidecarsMark, profiles } from './names.ts';
import { samples } from './samples.ts';

const firstMinorWithNativeSidecars = 27;

export function istioctlOf(release: string): string {
  const minor = Number(/^1\.(\d+)/.exec(release)?.[1]);
  const launcher = launcherOf('istioctl');
  return minor < firstMinorWithNativeSidecars ? launcher + legacySidecarsMark : launcher;
}

export const sampleText = (path: string): string | undefined =>
  Object.hasOwn(samples, path) ? samples[path]?.map(toYaml).join('---\n') : undefined;

const archiveUrl = (name: string) =>
  `https://github.com/istio/istio/releases/download/$version/${name}-$version-linux-amd64.tar.gz`;

/** Like the real scripts, these unpack the release into the working directory, or istioctl into the home directory. */
export function downloadScript(onlyIstioctl: boolean): string {
  const enterDirectory = onlyIstioctl ? 'mkdir -p "$HOME/.istioctl/bin"\ncd "$HOME/.istioctl/bin"' : '';
  const url = archiveUrl(onlyIstioctl ? 'istioctl' : 'istio');
  const binDirectory = onlyIstioctl ? '$PWD' : '$PWD/istio-$version/bin';
  return `#!/bin/sh
set -e
version=\${ISTIO_VERSION:-${version}}
${enterDirectory}
curl -fsSL "${url}" | tar -xzf -
echo "istioctl is in ${binDirectory}"
`;
}

/** `addons` are the manifests in samples/addons. Each is a placeholder that another installer handles. */
export function releaseFiles(release: string, addons: string[]): Record<string, string> {
  const files: Record<string, string> = {};
  function add(path: string, text = ''): void {
    files[`istio-${release}/${path}`] = text;
  }

  add('bin/istioctl', istioctlOf(release));
  add('tools/istioctl.bash', completionScript);
  add('tools/_istioctl', completionScript);
  for (const profile of profiles) {
    const operator = { apiVersion: 'install.istio.io/v1alpha1', kind: 'IstioOperator', spec: { profile } };
    add(`manifests/profiles/${profile}.yaml`, toYaml(operator));
  }
  for (const path of Object.keys(samples)) add(`samples/${path}`, sampleText(path));
  for (const name of addons) {
    const path = `samples/addons/${name}.yaml`;
    add(path, placeholderFor(path));
  }
  return files;
}
