"""The Website controller, written with Python's client: watches in threads, typed models and a finalizer."""

import logging
import queue
import threading
import time

from kubernetes import client, config, watch
from kubernetes.client.rest import ApiException

GROUP, VERSION, PLURAL = "example.com", "v1", "websites"
FINALIZER = "example.com/directory"
RETRY_SECONDS = 0.2

config.load_kube_config()
apps = client.AppsV1Api()
core = client.CoreV1Api()
custom = client.CustomObjectsApi()
keys = queue.Queue()


def deployment_for(website):
    metadata, spec = website["metadata"], website["spec"]
    labels = {"website": metadata["name"]}
    owner = client.V1OwnerReference(
        api_version=website["apiVersion"], kind="Website", name=metadata["name"], uid=metadata["uid"], controller=True
    )
    return client.V1Deployment(
        metadata=client.V1ObjectMeta(name=metadata["name"], labels=labels, owner_references=[owner]),
        spec=client.V1DeploymentSpec(
            replicas=spec["replicas"],
            selector=client.V1LabelSelector(match_labels=labels),
            template=client.V1PodTemplateSpec(
                metadata=client.V1ObjectMeta(labels=labels),
                spec=client.V1PodSpec(containers=[client.V1Container(name="web", image=spec["image"])]),
            ),
        ),
    )


def unless_missing(call, *args):
    try:
        return call(*args)
    except ApiException as error:
        if error.status != 404:
            raise


def reconcile(namespace, name):
    target = (GROUP, VERSION, namespace, PLURAL, name)
    website = unless_missing(custom.get_namespaced_custom_object, *target)
    if website is None:
        return
    finalizers = website["metadata"].setdefault("finalizers", [])

    def set_entry(image):
        core.patch_namespaced_config_map("websites", "kube-public", {"data": {f"{namespace}.{name}": image}})

    if "deletionTimestamp" in website["metadata"]:
        if FINALIZER in finalizers:
            set_entry(None)
            finalizers.remove(FINALIZER)
            custom.replace_namespaced_custom_object(*target, website)
        return
    if FINALIZER not in finalizers:
        finalizers.append(FINALIZER)
        custom.replace_namespaced_custom_object(*target, website)
    set_entry(website["spec"]["image"])
    desired = deployment_for(website)
    deployment = unless_missing(apps.patch_namespaced_deployment, name, namespace, desired)
    deployment = deployment or apps.create_namespaced_deployment(namespace, desired)
    status = {"readyReplicas": deployment.status.ready_replicas or 0}
    custom.patch_namespaced_custom_object_status(*target, {"status": status})


def follow(list_function, *args, **options):
    """Queues the key of every object that changes. A Deployment has the name of its Website."""
    while True:
        try:
            for event in watch.Watch().stream(list_function, *args, **options):
                metadata = event["raw_object"]["metadata"]
                keys.put((metadata["namespace"], metadata["name"]))
        except Exception:
            logging.exception("watch")
            time.sleep(RETRY_SECONDS)


def start_following(*args, **options):
    threading.Thread(target=follow, args=args, kwargs=options, daemon=True).start()


start_following(custom.list_cluster_custom_object, GROUP, VERSION, PLURAL)
start_following(apps.list_deployment_for_all_namespaces, label_selector="website")
while True:
    key = keys.get()
    try:
        reconcile(*key)
    except Exception:
        logging.exception("%s/%s", *key)
        threading.Timer(RETRY_SECONDS, keys.put, [key]).start()
