"""The DAGs of test_airflow.py. Airflow imports this file. Each has one task, which the conf of a run describes."""
from datetime import timedelta

from airflow.providers.cncf.kubernetes.operators.job import KubernetesJobOperator
from airflow.sdk import DAG
from kondctl.airflow import WaitingJobOperator

PARAMS = {"namespace": "", "needs": "semaphore/q", "key": "", "script": "true", "kubeconfig": ""}
# No shorter job_poll_interval: Airflow fails a task that resumes while its first worker process still exits.
POD = {"task_id": "work", "namespace": "{{ params.namespace }}", "image": "example.com/work:1", "cmds": ["sh", "-c", "{{ params.script }}"],
       "env_vars": {"TRY": "{{ ti.try_number }}"}, "termination_grace_period": 1}
WAITING = {**POD, "needs": ["{{ params.needs }}"]}
RETRY = {"retries": 1, "retry_delay": timedelta(0)}

with DAG("plain", params=PARAMS):
    WaitingJobOperator(**WAITING)

with DAG("retried", params=PARAMS):
    WaitingJobOperator(**WAITING, **RETRY)

with DAG("keyed", params=PARAMS):
    WaitingJobOperator(**WAITING, **RETRY, options={"key": "{{ params.key }}", "priority": 7})

with DAG("limited", params=PARAMS):
    WaitingJobOperator(**WAITING, execution_timeout=timedelta(seconds=40))

with DAG("proxied", params=PARAMS):
    WaitingJobOperator(**WAITING, config_file="{{ params.kubeconfig }}")

with DAG("mapped", params=PARAMS):
    WaitingJobOperator.partial(**WAITING).expand(arguments=[["first"], ["second"]])

with DAG("obvious", params=PARAMS):
    KubernetesJobOperator(**POD, labels={"sync.konductor.io/semaphore": "q"}, suspend=True, wait_until_job_complete=True, deferrable=True)
