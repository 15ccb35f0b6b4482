"""In a clone, `jupyter nbconvert --config` with this file uses the templates of Pillars without installing it."""

import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "src/python"))
from pillars_kernel.lectures.exporters import settings

get_config().merge(settings())
# Without an installation, `--to` has no short name for the handout.
get_config().NbConvertApp.export_format = "pillars_kernel.lectures.exporters.HandoutPdf"
