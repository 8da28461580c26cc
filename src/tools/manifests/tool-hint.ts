// Recognizes files that are meant for Helm, Docker or kustomize, so that Apply runs or names the right command.

import { originalName } from './buffer-names.ts';
import { isKustomizationName, isTemplate } from './limits.ts';

const typeField = /^(apiVersion|kind):/m;
const metadataField = /^\s*"?metadata"?:/m;
/** Such as "Dockerfile", "web.Dockerfile" or "Containerfile.dev", but not "Dockerfile.yaml". */
const dockerfileName = /(^|[/.])(Docker|Container)file(\.(?!ya?ml$)\w+)?$/;
const helmSettingsName = /(^|\/)(Chart|repositories|[^/]*values[^/]*)\.(ya?ml|json)$/;
const composeFileName = /compose(?![a-z])[^/]*\.ya?ml$/;
const composeFileStart = /^(version:.*\n\s*)?services:\s+[\w.-]+:/;
const nonKustomizeApiGroup = /^apiVersion: *(?!.*kustomize\.config\.k8s\.io)\S+\//m;

export const isDockerfile = (name: string): boolean => dockerfileName.test(originalName(name));

export const isHelmSettings = (name: string): boolean => helmSettingsName.test(originalName(name));

export function isComposeFile({ name, text }: { name: string; text: string }): boolean {
  if (typeField.test(text) || isHelmSettings(name)) return false;
  return composeFileName.test(originalName(name)) || composeFileStart.test(text);
}

/** The operand of `-k`. Flux's Kustomization is an ordinary manifest, although its file often has the same name. */
export function kustomizationFolder({ name, text }: { name: string; text: string }): string | undefined {
  if (!isKustomizationName(name) || nonKustomizeApiGroup.test(text)) return undefined;
  return name.replace(/[^/]*$/, '') || '.';
}

export function toolHint({ name, text }: { name: string; text: string }): string | undefined {
  if (isDockerfile(name)) return 'This is a Dockerfile, not a manifest. Use docker build in the terminal.';
  if (isComposeFile({ name, text })) {
    return 'This is a Compose file, not a manifest. Use docker compose up in the terminal.';
  }
  if (isTemplate(name, text) || (isHelmSettings(name) && !metadataField.test(text))) {
    return 'This file is for Helm, and is not a manifest. Use helm install or helm upgrade in the terminal.';
  }
  return undefined;
}
