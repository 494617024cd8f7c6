"""The documentation of the options in module_utils/cli.py."""


class ModuleDocFragment:
    DOCUMENTATION = """
options:
  executable:
    description: The C(quorate) program.
    type: path
    default: quorate
"""

    API = """
options:
  api:
    description: The URLs of the schedulers. By default, the module must run as root on a machine of the cluster.
    type: list
    elements: str
  token:
    description: An operator's API token, for I(api).
    type: str
  ca_path:
    description: The certificate authority for I(api), such as a copy of C(/etc/quorate/trust/ca.pem).
    type: path
"""
