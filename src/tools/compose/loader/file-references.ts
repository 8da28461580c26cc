// The syntax of `include` and `extends`, which refer to other Compose files.

import { fail, fields, list, oneOrList, type Rule, text } from './rules.ts';
import { resolveHostPath } from './value-rules.ts';

export const urlOrGitAddress = /^git@|^github\.com\/|:\/\//;

const localPath: Rule<string> = (value, scope) => {
  const path = text(value, scope);
  if (urlOrGitAddress.test(path)) fail(scope, `"${path}" is not supported here: copy the file into the project`);
  return resolveHostPath(path, scope.folder);
};

const paths = oneOrList(localPath);

export const includes = list(
  fields({ path: paths, env_file: paths, project_directory: localPath }, (path) => ({ path })),
);

export const extension = fields({ service: text, file: localPath }, (service) => ({ service }));
