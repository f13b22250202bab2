"""An operator for Airflow whose Job waits for Konductor without a worker and without a Pod. Needs the extra `airflow`."""

from __future__ import annotations

import asyncio
import math
import time
from collections.abc import AsyncIterator, Mapping, Sequence
from http import HTTPStatus
from typing import Any, NamedTuple

from aiohttp import ClientError
from airflow.providers.cncf.kubernetes.hooks.kubernetes import AsyncKubernetesHook
from airflow.providers.cncf.kubernetes.operators.job import KubernetesJobOperator
from airflow.sdk import Context
from airflow.sdk.exceptions import AirflowException, AirflowFailException
from airflow.triggers.base import BaseTrigger, TriggerEvent
from kubernetes.client import ApiException, V1Job
from kubernetes_asyncio import client as async_client
from urllib3.exceptions import HTTPError

__all__ = ["WaitingJobOperator"]

_PREFIX = "sync.konductor.io/"
_WAIT_LABEL = f"{_PREFIX}wait"
# A retry would repeat the mistake, or displace the newer Job that has displaced this one.
_NOT_RETRIED = ("InvalidRequest", "Superseded")
# An API server that starts refuses everybody, until it has read the service accounts and the roles.
_REFUSALS = (HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN)
_REFUSAL_TIMEOUT = 300.0  # seconds
_REFUSAL_PAUSE = 2.0  # seconds between two attempts to delete a Job
_IGNORED = ("callbacks", "on_finish_action", "on_kill_action", "on_kill_propagation_policy")


class _State(NamedTuple):
    phase: str  # waiting, running, complete, failed, invalid or gone
    detail: str = ""  # "Reason: message"

    @property
    def reason(self) -> str:
        """The Job's annotation and Airflow's database store the reason only as the start of `detail`."""
        return self.detail.partition(":")[0]

    def is_final(self) -> bool:
        return self.phase not in ("waiting", "running")

    def __str__(self) -> str:
        verb = "has" if self.phase == "failed" else "is"
        return f"{verb} {self.phase}" + (f" ({self.detail})" if self.detail else "")


def _state_of(job: V1Job) -> _State:
    for condition in job.status.conditions or ():
        if condition.type in ("Complete", "Failed") and condition.status == "True":
            return _State(condition.type.lower(), ": ".join(filter(None, [condition.reason, condition.message])))
    if not job.spec.suspend:
        return _State("running")
    detail = (job.metadata.annotations or {}).get(f"{_PREFIX}waiting", "`konductor jobs` has not answered yet")
    waiting = _State("waiting", detail)
    return _State("invalid", detail) if waiting.reason == "InvalidRequest" else waiting


def _words_of(error: Exception) -> str:
    """The `repr` of an ApiException is empty, and its `str` has all headers."""
    if isinstance(error, ApiException | async_client.ApiException):
        return f"{error.status} {error.reason}: {error.body}"
    return repr(error)


class WaitingJobOperator(KubernetesJobOperator):
    """Creates a suspended Job, which `konductor jobs` starts when it has what it needs. The task is deferred until the Job ends.

    :param needs: what the Job waits for, such as ``"semaphore/warehouse=2"``, or a list of these. (templated)
    :param options: Konductor's annotations without their prefix, such as ``{"key": "{{ ds }}", "priority": 10}``. (templated)

    All other arguments are those of ``KubernetesJobOperator``.
    """

    template_fields: Sequence[str] = (*KubernetesJobOperator.template_fields, "needs", "options")

    def __init__(self, *, needs: str | Sequence[str], options: Mapping[str, object] | None = None, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.needs = needs
        self.options = options or {}
        self._ignored = [name for name in _IGNORED if kwargs.get(name)]
        if self.do_xcom_push:
            raise ValueError(f"task {self.task_id}: remove do_xcom_push=True, because no worker is there to read the Pod's result")
        if not self.random_name_suffix:
            raise ValueError(f"task {self.task_id}: remove random_name_suffix=False, because each try needs a Job of its own")

    def build_job_request_obj(self, context: Context | None = None, *, dry_run: bool = False) -> V1Job:
        job = super().build_job_request_obj(context, dry_run=dry_run)
        asked = {"for": self.needs if isinstance(self.needs, str) else ", ".join(self.needs), **self.options}
        if self.execution_timeout:  # ends the wait even while Airflow is down
            asked.setdefault("timeout", f"{math.ceil(self.execution_timeout.total_seconds())}s")
        # New dictionaries: the Pod template may share the old ones.
        job.metadata.annotations = {**(job.metadata.annotations or {}), **{_PREFIX + name: str(value) for name, value in asked.items()}}
        job.metadata.labels = {**(job.metadata.labels or {}), **self._get_ti_pod_labels(context), _WAIT_LABEL: "true"}
        job.spec.suspend = True
        job.spec.backoff_limit = job.spec.backoff_limit or 0  # Airflow retries; Kubernetes would add six retries to each try
        return job

    def execute(self, context: Context) -> None:
        if self._ignored:
            self.log.warning("WaitingJobOperator manages no Pods, so it ignores %s", ", ".join(self._ignored))
        self.name: str | None = self._set_name(self.name)
        self.job = self.build_job_request_obj(context)
        name, namespace = self.job.metadata.name, self.job.metadata.namespace
        self._delete_unfinished_jobs(context, namespace)
        context["ti"].xcom_push(key="job_name", value=name)
        context["ti"].xcom_push(key="job_namespace", value=namespace)
        try:
            self.create_job(self.job)
        except (ApiException, HTTPError):
            self.on_kill()  # the Job exists if only the answer was lost
            raise
        connection = {"conn_id": self.kubernetes_conn_id, "in_cluster": self.in_cluster,
                      "config_file": self.config_file, "cluster_context": self.cluster_context}
        # Airflow does not apply execution_timeout to a deferred task by itself.
        self.defer(trigger=WaitingJobTrigger(name, namespace, connection, self.job_poll_interval),
                   method_name="execute_complete", timeout=self.execution_timeout)

    def resume_execution(self, next_method: str, next_kwargs: dict[str, Any] | None, context: Context) -> Any:
        """However the wait has ended, even by a timeout or a crash of the trigger, nothing watches the Job any more."""
        # A Job that has ended needs no request. One that failed would make Airflow repeat work that is done.
        if (next_kwargs or {}).get("event", {}).get("phase") not in ("complete", "failed"):
            ti = context["ti"]
            self._clean_up(context, ti.xcom_pull(task_ids=ti.task_id, key="job_namespace", map_indexes=ti.map_index))
        return super().resume_execution(next_method, next_kwargs, context)

    def execute_complete(self, context: Context, event: dict[str, Any], **kwargs: Any) -> None:
        name, namespace, state = event["name"], event["namespace"], _State(event["phase"], event["detail"])
        if self.get_logs:
            self._copy_logs(name, namespace)
        outcome = f"Job {namespace}/{name} {state}"
        if state.phase != "complete":
            raise (AirflowFailException if state.reason in _NOT_RETRIED else AirflowException)(outcome)
        self.log.info("%s", outcome)

    def on_kill(self) -> None:
        if self.job:
            self._delete(self.job)

    def _clean_up(self, context: Context, namespace: str) -> None:
        """`execute` has shown that the worker has the rights, so a refusal is likely to pass."""
        limit = time.monotonic() + _REFUSAL_TIMEOUT
        while True:
            try:
                return self._delete_unfinished_jobs(context, namespace)
            except ApiException as error:
                if error.status not in _REFUSALS or time.monotonic() >= limit:
                    raise
                self.log.warning("Cannot delete the task's Job in %s, and will try again: %s", namespace, _words_of(error))
            time.sleep(_REFUSAL_PAUSE)

    def _delete_unfinished_jobs(self, context: Context, namespace: str) -> None:
        """Those of all tries of this task instance."""
        labels = {**self._get_ti_pod_labels(context, include_try_number=False), _WAIT_LABEL: "true"}
        selector = ",".join(f"{key}={value}" for key, value in labels.items())
        for job in self.job_client.list_namespaced_job(namespace, label_selector=selector).items:
            if _state_of(job).phase not in ("complete", "failed"):
                self._delete(job)

    def _delete(self, job: V1Job) -> None:
        name, namespace = job.metadata.name, job.metadata.namespace
        try:
            self.job_client.delete_namespaced_job(name, namespace, propagation_policy="Background")
            self.log.info("Deleted Job %s/%s, which no task watches", namespace, name)
        except ApiException as error:
            if error.status != HTTPStatus.NOT_FOUND:
                raise

    def _copy_logs(self, name: str, namespace: str) -> None:
        try:
            pods = self.client.list_namespaced_pod(namespace, label_selector=f"batch.kubernetes.io/job-name={name}").items
            for pod in sorted(pods, key=lambda pod: pod.metadata.creation_timestamp):
                self.pod_manager.fetch_requested_container_logs(pod, self.container_logs)
        except (ApiException, HTTPError) as error:
            self.log.warning("Cannot read the logs of Job %s/%s: %s", namespace, name, error)


class WaitingJobTrigger(BaseTrigger):
    """Logs each change of the Job's state, and fires at the last one. Airflow's database stores this class's name and arguments."""

    def __init__(self, name: str, namespace: str, connection: dict[str, Any], poll_interval: float) -> None:
        super().__init__()
        self.name, self.namespace, self.connection, self.poll_interval = name, namespace, connection, poll_interval
        self._hook = AsyncKubernetesHook(**connection)
        self._state = _State("waiting")
        self._forbidden_since: float | None = None

    def serialize(self) -> tuple[str, dict[str, Any]]:
        arguments = {"name": self.name, "namespace": self.namespace, "connection": self.connection, "poll_interval": self.poll_interval}
        return "kondctl.airflow.WaitingJobTrigger", arguments

    async def run(self) -> AsyncIterator[TriggerEvent]:
        while not self._state.is_final():
            # Also before the first look: Airflow fails a task that resumes before its first worker process has exited.
            await asyncio.sleep(self.poll_interval)
            if (state := await self._read()) != self._state:
                self.log.info("Job %s/%s %s", self.namespace, self.name, state)
                self._state = state
        yield TriggerEvent({"name": self.name, "namespace": self.namespace, **self._state._asdict()})

    async def _read(self) -> _State:
        """The last known state while the API server does not answer: its outage must not end a Job that works."""
        try:
            job = await self._hook.get_job_status(self.name, self.namespace)
        except (TimeoutError, async_client.ApiException, ClientError) as error:
            status = getattr(error, "status", None)
            if status == HTTPStatus.NOT_FOUND:
                return _State("gone", "it was deleted before Airflow saw its end")
            if status != HTTPStatus.FORBIDDEN:
                self._forbidden_since = None
            elif self._forbidden_since is None:  # also at the first look: the triggerer may have restarted while the Job runs
                self._forbidden_since = time.monotonic()
            elif time.monotonic() >= self._forbidden_since + _REFUSAL_TIMEOUT:
                raise
            self.log.warning("Cannot read Job %s/%s, and will try again: %s", self.namespace, self.name, _words_of(error))
            return self._state
        self._forbidden_since = None
        return _state_of(job)

    async def on_kill(self) -> None:
        """Airflow calls this when a user clears the task, or marks it as failed or successful."""
        if self._state.is_final():
            return
        limit = time.monotonic() + _REFUSAL_TIMEOUT  # Airflow may cancel this method earlier
        while True:
            try:
                async with self._hook.get_conn() as client:
                    await async_client.BatchV1Api(client).delete_namespaced_job(self.name, self.namespace, propagation_policy="Background")
                self.log.info("Deleted Job %s/%s, which no task watches", self.namespace, self.name)
                return
            except async_client.ApiException as error:
                if error.status == HTTPStatus.NOT_FOUND:
                    return
                if error.status not in _REFUSALS or time.monotonic() >= limit:
                    raise
                self.log.warning("Cannot delete Job %s/%s, and will try again: %s", self.namespace, self.name, _words_of(error))
            await asyncio.sleep(_REFUSAL_PAUSE)

    async def cleanup(self) -> None:
        await self._hook.close()
