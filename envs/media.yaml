# Footage, flow, descriptors, tables and figures: everything that needs no torch.
channels: [conda-forge]
dependencies:
  - python=3.12
  - pip
  - pip:
      - ale-py==0.12.1
      - av==18.1.0
      - huggingface_hub==2.4.0
      - Jinja2==3.1.6
      - jsonschema==4.26.0
      - matplotlib==3.11.2
      - numpy==2.4.6
      - onnxruntime==1.31.1
      - opencv-python-headless==5.0.0.93
      - pandas==3.1.1
      - pillow==13.0.0
      - pillow_heif==1.9.0
      - platformdirs==4.14.7
      - pyarrow==26.0.1
      - PyYAML==6.0.3
      - requests==2.34.2
      - scikit-image==0.26.0
      - scikit-learn==1.9.1
      - scikit-video==1.1.11
      - scipy==1.17.1
      - seaborn==0.13.2
      - snakemake==9.27.1
