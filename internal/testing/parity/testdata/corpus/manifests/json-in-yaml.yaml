# A manifest that a tool wrote as JSON.
{"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": {"name": "json-in-yaml", "labels": {"app": "json-in-yaml"}},
 "spec": {"selector": {"matchLabels": {"app": "json-in-yaml"}},
          "template": {"metadata": {"labels": {"app": "json-in-yaml"}},
                       "spec": {"containers": [{"name": "c", "image": "registry.example.com/app/c:1", "ports": [{"containerPort": 80.0}]}]}}}}
