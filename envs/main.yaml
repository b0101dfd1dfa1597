# The environment in which Snakemake itself runs, with `--sdm conda`: conda env create -n vidmem -f envs/main.yaml
channels: [conda-forge]
dependencies:
  - python=3.12
  - pip
  - pip:
      - av==18.1.0
      - diffusers==0.42.1
      - filelock==4.2.11
      - huggingface_hub==2.4.0
      - jsonschema==4.26.0
      - numpy==2.4.6
      - opencv-python-headless==5.0.0.93
      - openpyxl==3.1.5
      - pandas==3.1.1
      - pillow==13.0.0
      - pillow_heif==1.9.0
      - platformdirs==4.14.7
      - psutil==7.2.2
      - pyarrow==26.0.1
      - PyYAML==6.0.3
      - scikit-image==0.26.0
      - scikit-video==1.1.11
      - scipy==1.17.1
      - snakemake==9.27.1
      - snakemake-executor-plugin-slurm==2.8.0
      - threadpoolctl==3.8.0
