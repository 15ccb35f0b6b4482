"""The kernels of the JupyterLab that `pillars homework formgrader` starts, in which a lecturer may run solutions."""

from jupyter_server.services.kernels.kernelmanager import ServerKernelManager

from .kernels import PrivateKernel


class LabKernel(PrivateKernel, ServerKernelManager):
    pass
