// The help texts of the `drydock` command.

const mainHelp = `usage: drydock [flags]            serve the page: a whole Kubernetes cluster in a browser tab
         --port=P                 port to listen on (default 4173; 0 picks a free port)
         --host=A                 address to listen on (default 127.0.0.1; 0.0.0.0 serves other machines over HTTPS)
         --open                   open the page in a browser
         --course=DIR             serve your own course; a reload shows your edits
         --allow=HOST             allow images and manifests from this local or private host (repeatable)
         --registry-mirror=URL    mirror to try first for Docker Hub; REGISTRY=URL for another registry,
                                  pypi=INDEX_URL for pip, npm=URL for npm, debian=URL for apt-get (repeatable)
         --offline                block outbound requests, except to allowed hosts and mirrors
         --directory=DIR          serve a different build of the page
         --docker=ADDRESSES       Docker Engines that the page may add as nodes (unix:///var/run/docker.sock,...)
           --allow-host-access    allow pods that can become root on those engines' hosts, such as privileged ones
         --etcd-servers=URLS      etcd servers that the page may use, in addition to those on loopback
           --etcd-cafile=FILE     CA certificate used to verify etcd
           --etcd-certfile=FILE   client certificate used to authenticate to etcd
           --etcd-keyfile=FILE    private key of that certificate
         --kubeconfig=FILE        show this kubeconfig's cluster instead of running one in the page
           --context=NAME         context to use (default: the current context)
           --write                allow the page to change that cluster (default: read-only)

       drydock up [flags]         start a cluster whose nodes run on your Docker engine, for your own images and tools
       drydock down [--volumes]   remove that cluster from the engine

       drydock class [flags]      serve the page on the local network, with a progress board for the teacher;
                                  accepts the flags above except --kubeconfig and --docker
         --new                    start another class, with new links and an empty board
         --erase                  delete the stored names and progress of all classes, and exit

       drydock grade [flags] PATH...
                                  grade programming assignments: .ts files, submissions or folders
       drydock starter ASSIGNMENT [DIR]
                                  write an assignment's starter code and type declarations, for your own editor

       drydock init DIR           write a small course to start from
       drydock check [flags] DIR  check a course, a lesson or an exam task against its solutions
       drydock export SITE        write the page into a directory for static hosting, or update a previous export
         --course=DIR             publish this course instead of the bundled one
         --report-url=URL         https: or mailto: address that Help links to for bug reports
         --offline                build the course's images without the internet
         --registry-mirror=URL    with --allow=HOST: as above, for the course's images and packages
         --prune                  delete the files of earlier exports now, instead of keeping them for open tabs

       drydock whatif -f PATH     simulate failures, and report which ones the application in these manifests survives

       drydock serve [flags]      run a cluster without a browser, for kubectl and other clients
       drydock etcd [flags]       run only etcd

       drydock agent [flags]      offer this machine's Docker Engine as a node to a page served by another machine
         --docker=ADDRESS         the engine's socket (default unix:///var/run/docker.sock)
         --allow-host-access      allow pods that can become root on this machine, such as privileged ones
         --host=A --port=P        address and port to listen on (default 0.0.0.0 and 4174)
         --docker-log=FILE        log of all Docker commands (default ~/.local/state/drydock/docker.log)
         --dry-run                print what would be done, without doing it
       drydock pair ADDRESS       pair the machine that serves the page with an agent; prompts for the agent's code

       drydock --version          print the version

       See drydock COMMAND --help for the flags of up, down, grade, check, whatif, serve and etcd.
       The manual is at docs/ under the page's URL: http://127.0.0.1:4173/docs/ by default.`;

const dockerClusterHelp = `  --allow-host-access      allow privileged pods, host namespaces and hostPath volumes outside a node's own folder.
                           Such a pod is root on the engine's host
  --publish=LOCAL:CLUSTER  publish a load balancer's port or a node port at another port of 127.0.0.1, such as
                           8080:80 (repeatable; default: the same port)`;

const upHelp = `usage: drydock up [flags]           in a checkout: npm start -- up [flags]

Starts a cluster whose nodes run on your Docker engine, or resumes it. Its control plane runs in a browser tab.

  --nodes=N                number of nodes, 1 to 8 (default: as many as the cluster has, or 2 for a new one)
${dockerClusterHelp}
  --docker=SOCKET          the engine's socket (default: the one that the docker command uses)
  --update-kubeconfig      also add the context drydock-up to your own kubeconfig
  --no-open                print the page's URL without opening a browser
  --dry-run                print what would be done, without doing it
  --port=P                 port of the page on 127.0.0.1 (default: the last one used, or the first free one from 4173)
  --offline                use bundled images without asking their registries, and block the page's outbound
                           requests. The engine still pulls other images
  --course=DIR, --directory=DIR, --allow=HOST, --registry-mirror=URL
                           as in drydock --help

After Ctrl-C, the pods keep running and all data is kept. drydock down removes the cluster.`;

const downHelp = `usage: drydock down [flags]         in a checkout: npm start -- down [flags]

Stops drydock up, and removes the containers, networks, images and kubeconfig that it created.
The cluster's objects and data volumes are kept for the next drydock up.

  --volumes                also remove the data volumes. The next drydock up starts a new cluster
  --docker=SOCKET          the engine's socket (default: the one that drydock up used)
  --data-dir=DIR           remove the cluster of drydock serve --data-dir=DIR instead, which must have stopped, from the
                           engine that the docker command uses, or --docker. DIR is kept`;

const serveHelp = `usage: drydock serve [flags]        in a checkout: npm run serve -- [flags]

  --secure-port=P          HTTPS port (default 6443; 0 picks a free port)
  --bind-address=A         address to listen on (default 127.0.0.1)
  --kubeconfig-out=FILE    write a kubeconfig for the administrator
  --token-auth-file=FILE   static tokens, as CSV: token,user,uid,"group1,group2"
  --etcd-servers=URLS      use these etcd servers (v3 JSON gateway) instead of the built-in etcd
  --etcd-members=N         built-in etcd members: 1, 3 or 5 (default 3 with --data-dir, otherwise 1)
  --etcd-compaction-interval=D
                           interval between etcd compactions, such as 30s; 0 disables them (default 5m0s)
  --data-dir=DIR           directory for certificates and etcd data (default: in memory)
  --recover                if the data directory is too damaged to start, recover up to the last good record and
                           keep the old files. Run without it first to see what would be lost
  --hollow-nodes=N         number of hollow nodes, which simulate containers (default 0)
  --hollow-unknown-programs=P
                           what Jobs and init containers do when a hollow node cannot simulate their command:
                           wait (default) or complete
  --addons=NAMES           add-ons to enable, such as gateway-api,knative-serving; without --nodes, --hollow-nodes
                           then defaults to 1
  --nodes=N                run N nodes, 1 to 8, on one Docker engine: the one that the docker command uses, or --docker
${dockerClusterHelp}
  --docker=ADDRESSES       Docker Engines to add as nodes, which run real containers (unix:///var/run/docker.sock,...)
  --offline                on Docker nodes, use bundled images without asking their registries
  --docker-log=FILE        log of all Docker commands (default: docker.log in the data directory, or in
                           ~/.local/state/drydock)
  --dry-run                print what would be done on the Docker hosts, without doing it
  --authorization-mode=M   RBAC (default) or AlwaysAllow
  --admission-control-config-file=FILE
                           AdmissionConfiguration with PodSecurity defaults and exemptions
  --scheduler-config=FILE  KubeSchedulerConfiguration, like kube-scheduler's --config
  --no-controllers         run only etcd and the API server`;

export const etcdHelp = `usage: drydock etcd [flags]        in a checkout: npm run etcd -- [flags]

  --members=N        number of members, 1 to 9 (default 3)
  --client-port=P    members listen on 127.0.0.1 at P, P+1 and so on (default 2379; 0 picks free ports)
  --data-dir=DIR     data directory (default: in memory)
  --restore=FILE     restore a snapshot: the decoded blobs of /v3/maintenance/snapshot
  --recover          if the data directory is too damaged to start, recover up to the last good record and keep
                     the old files. Run without it first to see what would be lost
  --help             show this help`;

const gradeHelp = `usage: drydock grade [flags] PATH...      each PATH is a .ts file, a submission or a folder

  --assignment=ID      grade every file for this assignment (default: from the submission or the file name)
  --first-seed=N       first seed of each stage (default: random; 1 gives the seeds of Test in the page)
  --stage=ID           run only this stage (repeatable)
  -o, --output=FORMAT  table (default), csv, json, or gradescope for one student's results.json
  --jobs=N             files to grade in parallel (default: the number of cores, up to 4)
  --timeout=SECONDS    fail a stage that completes no seed for this long (default 120)
  --points=N           gradescope: points for each stage (default 1)
  --visibility=WHEN    gradescope: visible (default), after_due_date, after_published or hidden

Exit code: 0 if every stage passed, 1 if the command could not run, 2 if a stage failed, 3 if a file could not be graded.
The format gradescope needs --assignment, and exits with 0 whenever it writes a report.
Reference solutions are public in Drydock's source code.`;

const checkHelp = `usage: drydock check [flags] DIR      DIR is a course, a lesson or an exam task

  --nodes=KIND       auto (default), hollow (a fast simulation that runs no containers) or linux
  --static           check only the files, and run nothing
  --strict           also fail on unverified lessons, and on warnings other than guessable quizzes
  --timeout=SECONDS  fail a lesson if one action takes this long (default 600)
  --offline          build the course's images without the internet
  --registry-mirror=URL, --allow=HOST
                     as in drydock --help, for the course's images and packages

Exit code: 0 without errors, 1 if the command could not run, 2 if there are errors, 3 if only --strict failed.`;

const whatIfHelp = `usage: drydock whatif -f PATH [flags]      PATH is a file, a folder, or - for standard input

Runs the manifests in a simulated cluster, and tries one disruption at a time: deleting a pod, draining or losing a node,
losing a zone, a rollout, a rollout that never becomes ready, and losing the control plane.
Containers are simulated: it judges placement, readiness and endpoints, not the application's code or data.

  -f, --filename=PATH    manifests in YAML or JSON (repeatable). Node objects among them are used as the nodes
  -R, --recursive        also read the subfolders
  -n, --namespace=NAME   namespace of the objects that name none (default: default)
  -o, --output=json      print the report as JSON
  --accept=KIND/NAME     show this Service or workload, but leave it out of the result and the exit code (repeatable).
                         For example sts/db, or with a namespace svc/shop/db-0
  --faults=N             1 (default), or 2 to try pairs of disruptions as well
  --budget=N             the most pairs to try (default 100)
  --seeds=N              placements of the pods to try (default 3)
  --startup=DURATION     time that every container needs before it serves (default: 5s with a readiness or startup
                         probe, otherwise 0s)
  --shutdown=DURATION    time that every container needs to exit after SIGTERM (default 0s)
  --nodes=N              number of nodes (default 3)
  --zones=N              spread the nodes over N zones (default: none, or 3 if pods are placed by zone)
  --node-cpu=CORES       allocatable CPU of each node (default 8)
  --node-memory=SIZE     allocatable memory of each node (default 32Gi)

Exit code: 0 if every Service keeps a working endpoint and nothing is stuck, 1 if not or if a Service or workload could
not be modelled, 2 for bad usage or input.

Example: helm template shop ./chart | drydock whatif -f - --nodes=5 --zones=3`;

export function helpFor(command: string): string {
  if (command === 'whatif') return whatIfHelp;
  if (command === 'up') return upHelp;
  if (command === 'down') return downHelp;
  if (command === 'check') return checkHelp;
  if (command === 'grade') return gradeHelp;
  if (command === 'serve') return serveHelp;
  return command === 'etcd' ? etcdHelp : mainHelp;
}
