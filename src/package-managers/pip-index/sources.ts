// Recognizes the Python source distributions that need a compiler. Many others, such as PyYAML's, have wheels with
// extension modules but fall back to pure Python, and only running their build would tell.

import { type Bytes, readEntries } from '../../nodes/image-store/file-tree.ts';

/** Popular projects without such a fallback. */
export const alwaysCompiled = new Set(
  `argon2-cffi-bindings asyncpg bcrypt brotli cffi confluent-kafka cryptography gevent greenlet grpcio httptools lxml
  matplotlib mysqlclient numpy pandas pillow psutil psycopg2 psycopg2-binary pyarrow pynacl pyodbc scikit-learn scipy
  ujson uvloop uwsgi`.split(/\s+/),
);

/** A larger source is not examined. */
const maxUnpackedBytes = 160e6;

/** Whether its build backend is Maturin (Rust) or Meson (C and C++). An archive that cannot be read is left to pip. */
export async function hasCompilingBackend(source: Bytes): Promise<boolean> {
  const entries = await readEntries(source, maxUnpackedBytes).catch(() => []);
  const project = entries.find(({ header }) => /^[^/]+\/pyproject\.toml$/.test(header.name));
  return /^build-backend\s*=\s*["'](maturin|mesonpy)["']/m.test(new TextDecoder().decode(project?.data));
}
