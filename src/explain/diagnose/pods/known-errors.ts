// Lists the log messages whose cause is known without looking at the cluster.

export const rejectedLogin = /password authentication failed for user|Access denied for user '.*using password/;
export const missingTable = /no such table: |relation "\S+" does not exist|Table '\S+' doesn't exist/;

interface KnownError {
  pattern: RegExp;
  cause: string;
  advice: string;
  /** The environment variable that `advice` asks for. */
  variable?: string;
}

export const knownErrors: readonly KnownError[] = [
  {
    pattern: /(?:MYSQL|MARIADB)_RANDOM_ROOT_PASSWORD/,
    cause: 'A new database does not start without a password for root.',
    advice: 'Set MYSQL_ROOT_PASSWORD in env, preferably from a Secret.',
    variable: 'MYSQL_ROOT_PASSWORD',
  },
  {
    pattern: /POSTGRES_HOST_AUTH_METHOD=trust/,
    cause: 'A new database does not start without a password for its superuser.',
    advice: 'Set POSTGRES_PASSWORD in env, preferably from a Secret.',
    variable: 'POSTGRES_PASSWORD',
  },
  {
    pattern: /lost\+found/,
    cause: 'The root of a new volume is not empty: it contains lost+found.',
    advice: 'Store the data in a subdirectory, with subPath.',
  },
  {
    pattern: /sh: (?:\d+: )?can(?:'t|not) open '?[^':]+ [^':]*'?:/,
    cause: 'Likely cause: the shell treated a command line as the name of a script file.',
    advice: 'Put "-c" before it.',
  },
  {
    pattern: /directory index of ".*" is forbidden/,
    cause:
      'That directory has no index file, so nginx responds with 403. A volume mounted there hides the files of the image.',
    advice: 'Put an index.html into the directory, or request a file by name.',
  },
  {
    pattern: rejectedLogin,
    cause:
      'The database rejected the credentials. Its password variables apply only when the data directory is first created, so later changes to them have no effect.',
    advice: "Compare the client's user and password with those that the database was created with.",
  },
  {
    pattern: /^qemu-x86_64\S*: Could not open '\S*\/ld-/,
    cause: 'The program is built for amd64 and dynamically linked, but the image has no amd64 dynamic loader.',
    advice: 'Link it statically, or build it for 386.',
  },
  {
    pattern: /\r'?: (?:command )?not found|\$'\\r': command not found/,
    cause: 'The script has Windows (CRLF) line endings.',
    advice: 'Save it with LF line endings.',
  },
  {
    pattern: /sh: (?:\d+: )?\[\S+,: not found/,
    cause: "The image's CMD or ENTRYPOINT is not valid JSON, so a shell runs it with its brackets.",
    advice: 'Put each item in double quotes in the Dockerfile, and build the image with a new tag.',
  },
  {
    pattern: /sh: (?:\d+: )?(?:source|\[\[): not found/,
    cause: "That is bash syntax, and the image's sh is not bash.",
    advice: 'Run the script with bash, or use `.` and `[` instead.',
  },
  {
    pattern: /__call__\(\) missing 1 required positional argument: 'send'/,
    cause: "The application is an ASGI application, and gunicorn's default worker speaks only WSGI.",
    advice: 'Run it with uvicorn, or add -k uvicorn.workers.UvicornWorker.',
  },
  {
    pattern:
      /__call__\(\) (?:missing 1 required positional argument: 'start_response'|takes 3 positional arguments but 4)/,
    cause: 'The application is a WSGI application, and uvicorn expects ASGI.',
    advice: "Run it with gunicorn's default worker.",
  },
  {
    pattern: /^ImportError: cannot import name .*\/site-packages\//,
    cause: 'Likely cause: the installed version of that package does not match the code that imports it.',
    advice: 'Pin versions that work together in requirements.txt, and build the image with a new tag.',
  },
  {
    pattern: /Missing script: \W*\w/,
    cause: 'The package.json in the working directory has no such script.',
    advice: 'Add it to "scripts", or start the program with node.',
  },
  {
    pattern: missingTable,
    cause:
      'Likely cause: the tables were never created in this database, or were lost with storage that is not persistent.',
    advice: 'Create them at startup, or run the migrations in an init container or a Job.',
  },
  {
    pattern: /^EOFError: EOF when reading a line/,
    cause: 'The program reads from standard input, and a container has none by default.',
    advice: 'Take the input from variables or arguments, or set stdin: true and use kubectl attach.',
  },
  {
    pattern: /Errno 99\]|EADDRNOTAVAIL|Cannot assign requested address|could not bind on any address/,
    cause: 'Likely cause: the program uses an IP address that the pod does not have.',
    advice: 'Listen on 0.0.0.0, and connect to other pods by the name of their Service.',
  },
  {
    pattern: /no space left on device/i,
    cause: 'Likely cause: the file system that it writes to is full.',
    advice: 'Request a larger volume, or write less.',
  },
  {
    pattern: /User \\?"system:anonymous/,
    cause: 'The request to the API server had no credentials.',
    advice: 'Send the ServiceAccount token in the header Authorization: Bearer.',
  },
];
